// TextWindow::decode(): each step wraps the window in another one, so the text is never whole in
// memory.
#include <fmt/format.h>
#include <zlib.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "base/text_encoding.h"
#include "input/read/limits.h"
#include "input/read/text_window.h"

namespace stowage::input {
namespace {

constexpr std::string_view kGzipMark = "\x1f\x8b";
constexpr std::string_view kLittleEndianMark = "\xff\xfe";
constexpr std::string_view kBigEndianMark = "\xfe\xff";
constexpr std::size_t kDecodedAtOnce = std::size_t{256} << 10;

class Gunzip {
 public:
  explicit Gunzip(TextWindow packed) : packed_(std::move(packed)) {
    constexpr int kWithGzipHeader = 16;
    // The result is not checked, because inflate() fails later if initialisation failed.
    inflateInit2(&stream_, MAX_WBITS + kWithGzipHeader);
  }
  ~Gunzip() { inflateEnd(&stream_); }
  Gunzip(const Gunzip&) = delete;
  Gunzip& operator=(const Gunzip&) = delete;

  base::Result<std::size_t> read(char* to, std::size_t size) {
    stream_.next_out = reinterpret_cast<Bytef*>(to);
    stream_.avail_out = static_cast<uInt>(size);
    while (stream_.avail_out == size && !ended_) {
      if (base::Status status = step(); !status.ok()) return base::fail(status);
    }
    bytes_out_ += size - stream_.avail_out;
    if (bytes_out_ > limits::kFreeBytes + limits::kGzipFactor * bytes_in_) {
      return base::fail(base::invalid(
          fmt::format("it unpacks to more than {} times its size; if you trust it, gunzip it first",
                      limits::kGzipFactor)));
    }
    return size - stream_.avail_out;
  }

 private:
  base::Status step() {
    const std::string_view in = packed_.head(kDecodedAtOnce);
    if (!packed_.status().ok()) return packed_.status();
    // zlib reads next_in only; its type has no const unless a macro says so.
    stream_.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(in.data()));
    stream_.avail_in = static_cast<uInt>(in.size());
    const int result = inflate(&stream_, Z_NO_FLUSH);
    bytes_in_ += in.size() - stream_.avail_in;
    packed_.skip(in.size() - stream_.avail_in);
    if (result == Z_OK) return {};
    // A gzip stream may be followed by another (`gzip >> file`), or by zero padding as on tapes.
    const std::string_view next = packed_.head(kGzipMark.size());
    if (result != Z_STREAM_END || (!next.empty() && next[0] != '\0' && next != kGzipMark))
      return base::invalid("the gzip data is damaged or cut off; save it again");
    ended_ = next != kGzipMark;
    inflateReset(&stream_);
    return {};
  }

  TextWindow packed_;
  z_stream stream_{};
  std::uint64_t bytes_in_ = 0;
  std::uint64_t bytes_out_ = 0;
  bool ended_ = false;
};

class FromUtf16 {
 public:
  FromUtf16(TextWindow wide, std::string_view mark) : wide_(std::move(wide)), mark_(mark) {}

  base::Result<std::size_t> read(char* to, std::size_t size) {
    if (ready_.empty()) {
      std::string_view in = wide_.head(kDecodedAtOnce);
      if (!wide_.status().ok()) return base::fail(wide_.status());
      // The two halves of a surrogate pair stay together.
      if (in.size() == kDecodedAtOnce) {
        const char high = in[in.size() - (mark_ == kBigEndianMark ? 2 : 1)];
        if ((static_cast<unsigned char>(high) & 0xfcU) == 0xd8) in.remove_suffix(2);
      }
      auto decoded = base::decodeText(std::string(mark_).append(in));
      if (!decoded) return base::fail(decoded.error());
      ready_ = std::move(*decoded);
      wide_.skip(in.size());
    }
    const std::size_t copied = ready_.copy(to, size);
    ready_.erase(0, copied);
    return copied;
  }

 private:
  TextWindow wide_;
  const std::string_view mark_;
  std::string ready_;
};

template <typename Step>
TextWindow windowBehind(const std::shared_ptr<Step>& step) {
  return TextWindow([step](char* to, std::size_t size) { return step->read(to, size); });
}

// Returns the byte-order mark that matches a UTF-16 text, or "" for other encodings. A text without
// a mark is recognised by the zero bytes in its first two ASCII characters.
std::string_view utf16MarkOf(std::string_view start) {
  if (start.size() < 4) return {};
  const auto zeros = [&](std::size_t at) {
    return start[at] == '\0' && start[at + 2] == '\0' && start[1 - at] != '\0';
  };
  if (start.starts_with(kLittleEndianMark) || zeros(1)) return kLittleEndianMark;
  return start.starts_with(kBigEndianMark) || zeros(0) ? kBigEndianMark : std::string_view();
}

}  // namespace

base::Status TextWindow::decode() {
  if (head(kGzipMark.size()) == kGzipMark)
    *this = windowBehind(std::make_shared<Gunzip>(std::move(*this)));
  constexpr std::size_t kTarMarkAt = 257;
  const std::string_view start = head(kTarMarkAt + 5);
  if (start.size() == kTarMarkAt + 5 && start.ends_with("ustar") &&
      start.find('\0') != std::string_view::npos)
    return base::invalid("this is a tar archive; unpack it with tar -xf, and name the folder");
  if (start.starts_with("PK\3\4"))
    return base::invalid("this is a zip archive; unpack it, and name the folder");
  if (const std::string_view mark = utf16MarkOf(start); !mark.empty())
    *this = windowBehind(std::make_shared<FromUtf16>(std::move(*this), mark));
  if (head(3) == "\xef\xbb\xbf") skip(3);
  return status_;
}

}  // namespace stowage::input
