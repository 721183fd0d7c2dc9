#include <fmt/format.h>

#include <cctype>
#include <optional>
#include <utility>

#include "kubeapi/json_scan.h"
#include "simulation/read/formats.h"

namespace stowage::simulation {
namespace {

constexpr std::size_t kLargestObject = std::size_t{16} << 20;
constexpr const char* kTooLarge = "an object is larger than 16 MiB";
constexpr const char* kCutOff = "the text is cut off";
constexpr int kDeepestList = 8;

// Walks through the text and keeps no more of it than the object that it is in.
class Cutter {
 public:
  Cutter(TextWindow& text, const std::string& name, const TakeObject& take)
      : text_(text), name_(name), take_(take) {}

  base::Status run() {
    for (char next = peek(); next != 0; next = peek()) {
      if (next != '{' && next != '[') {
        return foreignLine(name_, text_.line(at_), lineAt(text_.text(), at_));
      }
      if (!value({}, 0)) return failure();
      done();
    }
    return text_.status().ok() ? base::Status() : text_.status().withPrefix(name_);
  }

 private:
  struct Type {
    std::string api_version;
    std::string kind;
  };

  // The next character that is not blank; 0 at the end.
  char peek() {
    for (;; ++at_) {
      if (at_ == text_.text().size() && !text_.more()) return 0;
      const char next = text_.text()[at_];
      if (next != ' ' && next != '\n' && next != '\r' && next != '\t') return next;
    }
  }
  bool take(char expected) {
    if (peek() != expected) return false;
    ++at_;
    return true;
  }
  // Everything up to here has been dealt with.
  void done() { text_.skip(std::exchange(at_, 0)); }
  bool fail(const char* what) {
    if (!problem_) problem_ = what;
    return false;
  }
  base::Status failure() {
    if (!text_.status().ok()) return text_.status().withPrefix(name_);
    const bool cut = peek() == 0;
    const char* what = problem_ ? *problem_ : cut ? kCutOff : "malformed JSON";
    return base::invalid(fmt::format("{}:{}: {}", name_, text_.line(at_), what));
  }

  // The bytes of the value that begins here; 0: it has no end.
  std::size_t length() {
    for (;;) {
      const std::string_view rest = text_.text().substr(at_);
      const std::size_t length = kubeapi::JsonScan::lengthOfValue(rest);
      // At the very end a number may go on.
      if (length > 0 && length < rest.size()) return length;
      if (rest.size() > kLargestObject) {
        fail(kTooLarge);
        return 0;
      }
      // more() ends the view, also at the end of the text.
      const bool open = !rest.empty() && std::string_view("{[\"").find(rest.front()) < 3;
      if (text_.more()) continue;
      if (length == 0 && open) fail(kCutOff);
      return length;
    }
  }

  // An object, a List or an array of them. `outer`: the type of objects that have none.
  bool value(const Type& outer, int depth) {
    if (depth > kDeepestList) return fail("lists are nested too deep");
    return peek() == '[' ? elements(outer, depth) : object(outer, depth);
  }

  bool elements(const Type& type, int depth) {
    if (!take('[')) return false;
    for (done(); !take(']'); done()) {
      take(',');
      if (!value(type, depth + 1)) return false;
    }
    done();
    return true;
  }

  // Reads `"name":`, and the comma before it.
  std::optional<std::string> key() {
    take(',');
    if (peek() != '"') return std::nullopt;
    std::string name = text();
    return take(':') ? std::optional(std::move(name)) : std::nullopt;
  }
  // A string without escapes.
  std::string text() {
    const std::size_t size = length();
    std::string value(size < 2 ? "" : text_.text().substr(at_ + 1, size - 2));
    at_ += size;
    return value;
  }

  bool object(const Type& outer, int depth) {
    if (!take('{')) return false;
    const std::size_t begin = at_ - 1;
    Type type;
    while (!take('}')) {
      const auto name = key();
      if (!name) return false;
      if (at_ - begin > kLargestObject) return fail(kTooLarge);
      const char next = peek();
      if (*name == "items" && next == '[') return elements(elementsOf(type), depth) && rest();
      if (next == '"' && *name == "kind") {
        type.kind = text();
      } else if (next == '"' && *name == "apiVersion") {
        type.api_version = text();
      } else {
        const std::size_t size = length();
        if (size == 0) return false;
        at_ += size;
      }
    }
    if (type.kind.empty()) type = outer;
    // An empty list of Go is null.
    if (type.kind.ends_with("List")) return true;
    take_(
        {type.api_version, type.kind, text_.text().substr(begin, at_ - begin), text_.line(begin)});
    return true;
  }

  // The members of a List behind its items.
  bool rest() {
    for (; !take('}'); done()) {
      if (!key()) return false;
      peek();
      const std::size_t size = length();
      if (size == 0) return false;
      at_ += size;
    }
    return true;
  }

  // What the API server lists has no type in its items: a PodList has Pods.
  static Type elementsOf(Type list) {
    if (list.kind.ends_with("List")) list.kind.resize(list.kind.size() - 4);
    return list.kind.empty() ? Type() : list;
  }

  TextWindow& text_;
  const std::string& name_;
  const TakeObject& take_;
  std::size_t at_ = 0;  // in text_.text()
  std::optional<const char*> problem_;
};

}  // namespace

base::Status eachJsonObject(TextWindow& text, const std::string& name, const TakeObject& take) {
  return Cutter(text, name, take).run();
}

}  // namespace stowage::simulation
