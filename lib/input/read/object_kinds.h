// Which kind an object of a cluster has. Archives and old dumps leave kinds out, and people
// misspell them. Pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/symbols.h"
#include "input/read/object_texts.h"

namespace stowage::input {

using base::Symbol;

struct KnownKind {
  std::string_view group;
  std::string_view plural;
  std::string_view kind;
  std::string api_version;
  bool namespaced = true;
  // How much the input needs this kind. A kNone kind only shows how many pods should exist. A
  // kIfUsed kind matters only if pods use it, and many clusters do not serve it.
  enum class Need : std::uint8_t { kNone, kIfUsed, kOptional, kRequired } need = Need::kNone;

  [[nodiscard]] std::string version() const {
    return api_version.substr(api_version.find('/') + 1);
  }
};

// Returns the kinds that scheduling and admission read, plus other controllers of pods.
const std::vector<KnownKind>& knownKinds();

// Returns true for a slice, claim or template older than resource.k8s.io/v1beta1, whose fields
// differ.
bool hasOldDeviceFields(const ObjectText& object);

// Returns the object's entry in knownKinds(), or null. Letter case and older API versions are
// tolerated. A missing kind is inferred from the selfLink, the fields or the path `file`. An
// unknown kind in a built-in group is inferred from the fields.
const KnownKind* knownKindOf(const ObjectText& object, const std::string& file);

// The kind after which a file or its folder is named: shop/pods.json, pvcs/shop.json.
const KnownKind* kindOfPath(const std::string& file);

// Returns the JSON text of a member, or "" if it is missing.
std::string_view jsonMember(std::string_view object, std::string_view name);
// Returns the value of a string member, or "" if it is missing or not a string.
std::string textMember(std::string_view object, std::string_view name);

}  // namespace stowage::input
