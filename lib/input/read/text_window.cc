#include "input/read/text_window.h"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <memory>
#include <system_error>
#include <utility>

#include "input/read/limits.h"

namespace stowage::input {
namespace {

constexpr std::size_t kLeastRead = std::size_t{1} << 20;

std::size_t linesIn(std::string_view text) {
  // Compilers vectorise a loop of a fixed length.
  constexpr std::size_t kBlock = 64;
  std::size_t lines = 0;
  for (; text.size() >= kBlock; text.remove_prefix(kBlock)) {
    std::uint8_t in_block = 0;
    for (std::size_t i = 0; i < kBlock; ++i) in_block += text[i] == '\n' ? 1 : 0;
    lines += in_block;
  }
  return lines + static_cast<std::size_t>(std::count(text.begin(), text.end(), '\n'));
}

base::Status fileTooLarge() {
  return base::invalid(fmt::format("the text is larger than {} GiB; save it in several files",
                                   limits::kFileBytes >> 30));
}

std::string lastError() { return std::error_code(errno, std::generic_category()).message(); }

}  // namespace

base::Result<TextWindow> TextWindow::open(const std::string& path) {
  std::shared_ptr<std::FILE> file(path == "-" ? stdin : std::fopen(path.c_str(), "rb"),
                                  [](std::FILE* each) {
                                    if (each != nullptr && each != stdin) std::fclose(each);
                                  });
  if (file == nullptr) return base::fail(base::invalid(path + ": " + lastError()));
  struct stat about{};
  if (::fstat(fileno(file.get()), &about) == 0 &&
      std::cmp_greater(about.st_size, limits::kFileBytes))
    return base::fail(fileTooLarge().withPrefix(path));
  return TextWindow([file](char* to, std::size_t size) -> base::Result<std::size_t> {
    const std::size_t read = std::fread(to, 1, size, file.get());
    if (std::ferror(file.get()) != 0) return base::fail(base::Code::kUnavailable, lastError());
    return read;
  });
}

bool TextWindow::more() {
  if (!source_) return false;
  text_.erase(0, std::exchange(begin_, 0));
  const std::size_t known = text_.size();
  if (known > 2 * limits::kObjectBytes) {
    status_ = base::invalid(
        fmt::format("more than {} MiB were read without reaching the end of an object",
                    limits::kObjectBytes >> 20));
    source_ = nullptr;
    return false;
  }
  // Double the buffer, so that a long value is rescanned only a few times.
  text_.resize(known + std::max(known, kLeastRead));
  const auto read = source_(text_.data() + known, text_.size() - known);
  text_.resize(known + (read ? *read : 0));
  if (!read) status_ = read.error();
  bytes_read_ += text_.size() - known;
  if (bytes_read_ > limits::kFileBytes) status_ = fileTooLarge();
  if (text_.size() == known || !status_.ok()) source_ = nullptr;
  return text_.size() > known;
}

std::string_view TextWindow::head(std::size_t bytes) {
  while (text().size() < bytes && more()) {
  }
  return text().substr(0, bytes);
}

bool TextWindow::skipPast(std::string_view mark) {
  do {
    if (const std::size_t at = text().find(mark); at != std::string_view::npos) {
      skip(at + mark.size());
      return true;
    }
    // Keep the last bytes, because they may be the beginning of `mark`.
    skip(text().size() - std::min(text().size(), mark.size()));
  } while (more());
  skip(text().size());
  return false;
}

void TextWindow::skip(std::size_t bytes) {
  lines_before_ += linesIn(text().substr(0, bytes));
  begin_ += bytes;
}

std::size_t TextWindow::line(std::size_t at) const {
  return 1 + lines_before_ + linesIn(text().substr(0, at));
}

}  // namespace stowage::input
