// isHopeless(): proves by counting that a search would find neither an allocation nor an error. It
// may miss such a case, but is never wrong, so it changes only how long the search takes.
#pragma once

#include "dra/problem.h"

namespace stowage::dra {

// The current position of a search. All earlier requests have their devices.
struct Position {
  std::size_t request;
  Alternative& alternative;
  std::size_t missing;  // The number of devices that the request still needs.
  std::size_t next;     // the first candidate that may be picked
};

bool isHopeless(Problem& problem, const Position& position);

}  // namespace stowage::dra
