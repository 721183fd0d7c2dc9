// The limits of what is read. Below them, time and memory grow with the size of the input.
// docs/reference/cluster-input.md states them.
#pragma once

#include <cstddef>
#include <cstdint>

namespace stowage::input::limits {

// Of a file, and of what gzip makes of it.
inline constexpr std::uint64_t kFileBytes = std::uint64_t{4} << 30;
// yaml-cpp counts bytes in an int.
inline constexpr std::uint64_t kYamlBytes = std::uint64_t{1} << 30;
// As JSON, with aliases written out.
inline constexpr std::size_t kObjectBytes = std::size_t{16} << 20;
// The schemas of CustomResourceDefinitions are far deeper than pods.
inline constexpr std::size_t kDepth = 200;

// What gzip and aliases may make of a text: kFreeBytes, and so many times its size.
inline constexpr std::uint64_t kFreeBytes = std::uint64_t{8} << 20;
inline constexpr std::uint64_t kGzipFactor = 500;
inline constexpr std::uint64_t kAliasFactor = 10;

}  // namespace stowage::input::limits
