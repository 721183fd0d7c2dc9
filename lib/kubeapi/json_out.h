// JsonOut: appends JSON to a text, without a tree in between. What is empty, zero or false is left
// out, since a decoder takes its absence for the same; with present() a member stays. Not thread
// safe. Ownership: the text outlives it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/text.h"

namespace stowage::kubeapi {

class JsonOut {
 public:
  explicit JsonOut(std::string& out) : out_(out) {}

  void text(std::string_view name, std::string_view value) {
    if (!value.empty()) textAlways(name, value);
  }
  void textAlways(std::string_view name, std::string_view value) {
    begin(name);
    base::appendJsonString(out_, value);
  }
  // `json` is a whole value.
  void raw(std::string_view name, std::string_view json) {
    begin(name);
    out_ += json;
  }
  void number(std::string_view name, std::int64_t value) {
    if (value != 0) numberAlways(name, value);
  }
  void numberAlways(std::string_view name, std::int64_t value) {
    begin(name);
    out_ += std::to_string(value);
  }
  void flag(std::string_view name, bool value) {
    if (value) flagAlways(name, value);
  }
  void flagAlways(std::string_view name, bool value) {
    begin(name);
    out_ += value ? "true" : "false";
  }

  // An object whose members `write` adds.
  template <typename Write>
  void object(std::string_view name, const Write& write) {
    const std::size_t before = out_.size();
    present(name, write);
    if (out_.ends_with("{}")) out_.resize(before);
  }
  template <typename Write>
  void present(std::string_view name, const Write& write) {
    begin(name);
    element(write);
  }
  // An array with an object for each of `items`.
  template <typename Items, typename Write>
  void objects(std::string_view name, const Items& items, const Write& write) {
    if (items.empty()) return;
    begin(name);
    out_ += '[';
    for (const auto& item : items) {
      separate();
      element([&] { write(item); });
    }
    out_ += ']';
  }
  // Symbols or strings.
  template <typename Items>
  void texts(std::string_view name, const Items& items) {
    if (items.empty()) return;
    begin(name);
    out_ += '[';
    for (const auto& item : items) {
      separate();
      base::appendJsonString(out_, std::string_view(viewOf(item)));
    }
    out_ += ']';
  }
  template <typename Items>
  void numbers(std::string_view name, const Items& items) {
    if (items.empty()) return;
    begin(name);
    out_ += '[';
    for (const auto item : items) {
      separate();
      out_ += std::to_string(item);
    }
    out_ += ']';
  }
  // An object without a name: an element of an array, or the whole document.
  template <typename Write>
  void element(const Write& write) {
    out_ += '{';
    write();
    out_ += '}';
  }
  void separate() {
    if (out_.empty() || (out_.back() != '{' && out_.back() != '[' && out_.back() != ':'))
      out_ += ',';
  }

 private:
  void begin(std::string_view name) {
    separate();
    base::appendJsonString(out_, name);
    out_ += ':';
  }
  static std::string_view viewOf(const std::string& text) { return text; }
  template <typename Symbol>
  static std::string_view viewOf(const Symbol& symbol) {
    return symbol.view();
  }

  std::string& out_;
};

}  // namespace stowage::kubeapi
