#include "input/read/yaml_feed.h"

#include <fmt/format.h>

#include <algorithm>

#include "input/read/formats.h"
#include "input/read/limits.h"

namespace stowage::input {
namespace {

constexpr std::size_t kFeedChunk = 4096;
// Limits the values that the parser buffers, because each needs a few hundred bytes.
constexpr std::size_t kMaxHeldValues = 500'000;

}  // namespace

YamlFeed::int_type YamlFeed::underflow() {
  chunk_.clear();
  if (status_.ok()) status_ = fill();
  if (status_.ok()) status_ = checkLimits();
  if (!status_.ok() || chunk_.empty()) return traits_type::eof();
  setg(chunk_.data(), chunk_.data(), chunk_.data() + chunk_.size());
  return traits_type::to_int_type(chunk_.front());
}

base::Status YamlFeed::fill() {
  while (chunk_.size() < kFeedChunk && !ended_) {
    if (lines_owed_ > 0) {
      chunk_ += '\n';
      --lines_owed_;
      continue;
    }
    if (at_line_start_) {
      const std::size_t before = text_.line();
      const auto skipped = skipKubectlRemark(text_, name_);
      if (!skipped && skipped.error().code() != kEndsInLog) return skipped.error();
      if (!skipped) end_in_log_ = skipped.error();
      lines_owed_ = text_.line() - before;
      if (skipped.value_or(true)) continue;
    }
    const std::string_view head = text_.head(kFeedChunk);
    const std::string_view line = head.substr(0, std::min(head.find('\n'), head.size()) + 1);
    // yaml-cpp would treat byte 0 as an escape and byte 4 as the end of the text.
    if (line.find('\0') != std::string_view::npos || line.find('\4') != std::string_view::npos)
      return foreignLine(name_, text_.line(), line);
    ended_ = line.empty();
    // End with the document marker "...". Without it, yaml-cpp accepts an unclosed quote.
    chunk_ += !ended_ ? line : at_line_start_ ? "...\n" : "\n...\n";
    at_line_start_ = line.ends_with('\n');
    text_.skip(line.size());
  }
  return text_.status().ok() ? base::Status() : text_.status().withPrefix(name_);
}

base::Status YamlFeed::checkLimits() {
  bytes_ += chunk_.size();
  if (bytes_ > limits::kYamlBytes) {
    return base::invalid(fmt::format("{} has more than {} GiB of YAML; save it with -o json", name_,
                                     limits::kYamlBytes >> 30));
  }
  held_bytes_ += chunk_.size();
  held_values_ += static_cast<std::size_t>(
      std::ranges::count_if(chunk_, [](char c) { return c == ',' || c == '[' || c == '{'; }));
  if (held_bytes_ <= limits::kObjectBytes && held_values_ <= kMaxHeldValues) return {};
  return errorAt(name_, text_.line(),
                 fmt::format("a value is larger than {} MiB, or has more than {} parts in "
                             "brackets; save it with -o json",
                             limits::kObjectBytes >> 20, kMaxHeldValues));
}

}  // namespace stowage::input
