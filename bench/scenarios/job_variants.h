// Variants of a pool of jobs in which learning their durations could do harm. Pure functions.
#pragma once

#include <cstdint>
#include <span>

#include "scenarios/job_pool.h"

namespace stowage::scenarios {

struct JobVariant {
  const char* name;
  JobPool (*apply)(JobPool pool, std::uint64_t seed);
};

std::span<const JobVariant> jobVariants();

}  // namespace stowage::scenarios
