#include "scenarios/job_variants.h"

#include <algorithm>
#include <array>
#include <functional>
#include <string>
#include <unordered_map>
#include <utility>

#include "base/rng.h"

namespace stowage::scenarios {
namespace {

// No name and no project occurs twice.
JobPool withUniqueNames(JobPool pool, std::uint64_t /*seed*/) {
  for (std::size_t i = 0; i < pool.jobs.size(); ++i)
    pool.jobs[i].name = pool.jobs[i].project = "only" + std::to_string(i);
  return pool;
}

// Services of the same sizes add half of the jobs' mean load. Each rolls out about ten times.
JobPool withServices(JobPool pool, std::uint64_t seed) {
  base::Rng rng(seed);
  const std::size_t jobs = pool.jobs.size();
  const double end = pool.jobs.back().start;
  double mean_cores = 0;
  for (const Job& job : pool.jobs)
    mean_cores += job.requests.cores * std::min(job.duration, end - job.start) / end;
  for (double cores = 0; cores < mean_cores / 2;) {
    Job service = pool.jobs[rng.below(jobs)];
    service.is_service = true;
    cores += service.requests.cores;
    for (service.start = 0; service.start < end; service.start += service.duration) {
      service.duration = end / 5 * rng.uniform();
      pool.jobs.push_back(service);
    }
  }
  std::ranges::stable_sort(pool.jobs, {}, &Job::start);
  return pool;
}

// One job in fifty hangs until a timeout of six hours.
JobPool withHangingJobs(JobPool pool, std::uint64_t seed) {
  base::Rng rng(seed);
  for (Job& job : pool.jobs) {
    if (rng.below(50) == 0) job.duration = std::max(job.duration, 6.0 * 3600);
  }
  return pool;
}

// Applies `change` to the runs of a third of the jobs. Another third is drawn ten times.
JobPool changeSuddenly(JobPool pool, std::uint64_t seed, const std::function<void(Job&)>& change) {
  base::Rng rng(seed);
  const double period = pool.jobs.back().start / 10;
  std::unordered_map<std::string, bool> is_changed;
  double next_draw = 0;
  for (Job& job : pool.jobs) {
    if (job.start >= next_draw) {
      is_changed.clear();
      next_draw += period;
    }
    if (is_changed.try_emplace(job.name, rng.below(3) == 0).first->second) change(job);
  }
  return pool;
}

JobPool withFailingJobs(JobPool pool, std::uint64_t seed) {
  return changeSuddenly(std::move(pool), seed, [](Job& job) { job.duration = 2; });
}

JobPool withSlowJobs(JobPool pool, std::uint64_t seed) {
  return changeSuddenly(std::move(pool), seed, [](Job& job) { job.duration *= 10; });
}

constexpr auto kJobVariants = std::to_array<JobVariant>({
    {"unique", withUniqueNames},
    {"services", withServices},
    {"hanging", withHangingJobs},
    {"failing", withFailingJobs},
    {"slow", withSlowJobs},
});

}  // namespace

std::span<const JobVariant> jobVariants() { return kJobVariants; }

}  // namespace stowage::scenarios
