// ObjectSink receives objects from the JSON and YAML readers. It fills in an item's kind and
// apiVersion from its List, because the API server omits them in list items. Private to
// lib/input/read. Not thread safe.
#pragma once

#include <cstddef>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "input/read/object_texts.h"

namespace stowage::input {

struct ObjectType {
  std::string api_version;
  std::string kind;
};

class ObjectSink {
 public:
  // Both callbacks must outlive the sink.
  ObjectSink(const TakeObject& take, const TakeList& take_list)
      : take_(take), take_list_(take_list) {}

  // `type` holds only the fields read before the items. If keys are sorted, "kind" follows "items"
  // and is first known in endList().
  void beginList(const ObjectType& type);
  void object(const ObjectType& type, std::string_view json, std::size_t line);
  void endList(const ObjectType& type);

 private:
  struct Item {
    std::string api_version;
    std::string json;
    std::size_t line = 0;
  };
  struct List {
    ObjectType type;
    std::size_t items = 0;
    std::deque<Item> waiting = {};  // items held back until the List's type is known
  };
  void takeItem(const ObjectType& list, ObjectText item) const;

  const TakeObject& take_;
  const TakeList& take_list_;
  std::vector<List> open_;
};

}  // namespace stowage::input
