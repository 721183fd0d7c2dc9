// ReflectorSink: receives what a Reflector reads. Implemented by ObjectCache and by tests.
// Thread safety: all calls come from one thread, one at a time, in order.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace stowage::k8sclient {

template <typename T>
class ReflectorSink {
 public:
  using Object = std::shared_ptr<const T>;

  virtual ~ReflectorSink() = default;
  // All objects as of `resource_version`. Objects that are neither in `items` nor in `unread` do
  // not exist. `unread` are the keys of objects that exist and could not be decoded.
  virtual void replaced(std::vector<Object> items, const std::vector<std::string>& unread,
                        const std::string& resource_version) = 0;
  // Reports an added or modified object. The sink must tell the two cases apart itself.
  virtual void applied(Object object) = 0;
  // Deleted; `object` is its last state.
  virtual void deleted(Object object) = 0;
  // An object that could not be decoded, on a list (also named in its replaced()) or on a watch.
  // `key` is "ns/name", or a position such as "#12" if the name is unreadable too. The sink keeps
  // any copy that it has.
  virtual void badObject(std::string_view key, std::string_view message) = 0;
  // Deleted, and its last state could not be decoded. `key` as above.
  virtual void deletedUnread(std::string_view key) = 0;
};

}  // namespace stowage::k8sclient
