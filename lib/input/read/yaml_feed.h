// YamlFeed: the rest of a text as a stream for yaml-cpp, without what kubectl prints between
// objects. Lines keep their numbers. Private to lib/input/read. Not thread safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <streambuf>
#include <string>

#include "input/read/text_window.h"

namespace stowage::input {

class YamlFeed final : public std::streambuf {
 public:
  // `text` and `name` must outlive the feed.
  YamlFeed(TextWindow& text, const std::string& name) : text_(text), name_(name) {}

  // Call this whenever the parser reports a value, to reset the count of buffered input. The parser
  // buffers everything until then, which can be an entire value in brackets.
  void parsed() {
    held_bytes_ = 0;
    held_values_ = 0;
  }
  [[nodiscard]] std::uint64_t bytes() const { return bytes_; }
  // Returns the error that ended the stream early, or OK.
  [[nodiscard]] const base::Status& status() const { return status_; }
  // Returns an error if the text was cut off inside a container's log. The YAML before it is
  // intact.
  [[nodiscard]] const base::Status& endInLog() const { return end_in_log_; }

 private:
  int_type underflow() override;
  base::Status fill();
  base::Status checkLimits();

  TextWindow& text_;
  const std::string& name_;
  std::string chunk_;
  bool at_line_start_ = true;
  bool ended_ = false;
  std::size_t lines_owed_ = 0;  // empty lines still to emit in place of skipped ones
  std::uint64_t bytes_ = 0;
  std::size_t held_bytes_ = 0;
  std::size_t held_values_ = 0;
  base::Status status_;
  base::Status end_in_log_;
};

}  // namespace stowage::input
