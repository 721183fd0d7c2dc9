#include "cmd/etcd-agent/storage/encoding.h"

#include <algorithm>
#include <array>
#include <optional>

namespace stowage::etcd_agent {

namespace {

constexpr std::uint64_t kVarintType = 0;
constexpr std::uint64_t kBytesType = 2;

std::optional<std::uint64_t> takeVarint(std::string_view& bytes) {
  std::uint64_t value = 0;
  for (int shift = 0; shift < 64 && !bytes.empty(); shift += 7) {
    const std::uint64_t byte = static_cast<unsigned char>(bytes.front());
    bytes.remove_prefix(1);
    value |= (byte & 0x7f) << shift;
    if (byte < 0x80) return value;
  }
  return std::nullopt;
}

std::string varint(std::uint64_t value) {
  std::string bytes;
  for (; value >= 0x80; value >>= 7) bytes += static_cast<char>(value | 0x80);
  return bytes + static_cast<char>(value);
}

}  // namespace

std::uint64_t readLittleEndian(std::string_view bytes, std::size_t offset, std::size_t size) {
  std::uint64_t value = 0;
  for (std::size_t i = 0; i < size && offset + i < bytes.size(); ++i)
    value |= std::uint64_t{static_cast<unsigned char>(bytes[offset + i])} << (8 * i);
  return value;
}

std::string littleEndian(std::uint64_t value, std::size_t size) {
  std::string bytes;
  for (; bytes.size() < size; value >>= 8) bytes += static_cast<char>(value);
  return bytes;
}

std::uint64_t readBigEndian(std::string_view bytes) {
  return __builtin_bswap64(readLittleEndian(bytes, 0, 8));
}

std::string bigEndian(std::uint64_t value) { return littleEndian(__builtin_bswap64(value), 8); }

std::uint32_t crc32c(std::uint32_t previous, std::string_view bytes) {
  static constexpr auto kTable = [] {
    std::array<std::uint32_t, 256> table{};
    for (std::uint32_t i = 0; i < table.size(); ++i) {
      table[i] = i;
      for (int bit = 0; bit < 8; ++bit) table[i] = (table[i] >> 1) ^ ((table[i] & 1) * 0x82f63b78);
    }
    return table;
  }();
  std::uint32_t crc = ~previous;
  for (const char byte : bytes)
    crc = kTable[(crc ^ static_cast<unsigned char>(byte)) & 0xff] ^ (crc >> 8);
  return ~crc;
}

std::uint64_t fnv1a(std::string_view bytes) {
  std::uint64_t hash = 0xcbf29ce484222325;
  for (const char byte : bytes) hash = (hash ^ static_cast<unsigned char>(byte)) * 0x100000001b3;
  return hash;
}

ProtoMessage::ProtoMessage(std::string_view bytes) {
  while (const auto tag = takeVarint(bytes)) {
    const std::uint64_t field = *tag >> 3;
    const auto value = takeVarint(bytes);
    if (!value || field == 0) return;
    if ((*tag & 7) == kVarintType) {
      numbers_.emplace_back(field, *value);
      continue;
    }
    if ((*tag & 7) != kBytesType || *value > bytes.size()) return;
    strings_.emplace_back(field, bytes.substr(0, *value));
    bytes.remove_prefix(*value);
  }
}

std::uint64_t ProtoMessage::number(std::uint64_t field) const {
  for (const auto& [found, value] : numbers_) {
    if (found == field) return value;
  }
  return 0;
}

std::string_view ProtoMessage::bytes(std::uint64_t field) const {
  const std::vector<std::string_view> values = repeated(field);
  return values.empty() ? std::string_view() : values.front();
}

std::vector<std::string_view> ProtoMessage::repeated(std::uint64_t field) const {
  std::vector<std::string_view> values;
  for (const auto& [found, value] : strings_) {
    if (found == field) values.push_back(value);
  }
  return values;
}

std::string protoNumber(std::uint64_t field, std::uint64_t value) {
  return varint(field << 3 | kVarintType) + varint(value);
}

std::string protoBytes(std::uint64_t field, std::string_view value) {
  return varint(field << 3 | kBytesType) + varint(value.size()) + std::string(value);
}

}  // namespace stowage::etcd_agent
