// The AWS Price List of one region has hundreds of megabytes, and few of its lines can be the price
// of a node. These functions drop the others while the file is read.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "input/read/text_window.h"

namespace stowage::input {

bool isAwsPriceList(std::string_view text);

struct ShortenedPriceList {
  std::string text;  // a skipped line is empty, so that errors name the right line
  std::size_t skipped_lines = 0;
};
// Stops reading as soon as the text is longer than `max_bytes`.
ShortenedPriceList shortenAwsPriceList(TextWindow& file, std::size_t max_bytes);

}  // namespace stowage::input
