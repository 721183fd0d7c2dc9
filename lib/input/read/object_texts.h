// Finds the Kubernetes objects in a text as kubectl takes or prints it, in JSON or YAML: an object,
// a List, several of them one after another or in an array, the output of `cluster-info dump`. Also
// as people save it: packed with gzip, with a byte-order mark, in UTF-16, with the line ends of
// Windows. Only one object at a time is in memory, unless items have to wait for the kind of their
// List.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>

#include "base/status.h"
#include "input/read/text_window.h"

namespace stowage::input {

// One object as JSON, within the limits of limits.h. The views are valid only during the callback.
struct ObjectText {
  std::string_view
      api_version;        // "v1", "apps/v1"; empty if neither the object nor its List says it
  std::string_view kind;  // empty if neither the object nor its List has a kind
  std::string_view json;
  std::size_t line = 0;  // where it begins in the text
};
using TakeObject = std::function<void(const ObjectText&)>;

// Called at the end of each List with its kind, such as "PodList", "List" or "".
using TakeList = std::function<void(std::string_view kind, std::size_t items)>;

// Calls `take` for each object. `name` identifies the text in errors, and is usually a path. An
// error gives the problem, its line and advice. Earlier objects may already have been delivered.
base::Status eachObject(TextWindow& text, const std::string& name, const TakeObject& take,
                        const TakeList& take_list = {});

// Whether lists and objects are nested deeper than limits::kDepth.
bool nestedTooDeep(std::string_view json);

}  // namespace stowage::input
