// Simulates gangs from creation to completion in random scenarios (stories), while small pods keep
// arriving. STOWAGE_STORIES sets the number of stories, and STOWAGE_FIRST_STORY the first seed. A
// single story also prints its steps.
#include <gtest/gtest.h>

#include <cmath>
#include <cstdlib>

#include "base/rng.h"
#include "unit/scheduling/gangs/job_cluster.h"

namespace stowage::testing::job_cluster {
namespace {

std::uint64_t numberIn(const char* variable, std::uint64_t otherwise) {
  const char* text = std::getenv(variable);
  return text == nullptr ? otherwise : std::stoull(text);
}

class Life {
 public:
  Life(std::uint64_t seed, bool with_options, bool verbose)
      : rng_(seed),
        with_options_(with_options),
        cluster_(with_options ? config::GangsConfig{10min, 30s, 2min} : config::GangsConfig(),
                 verbose) {}

  std::map<std::string, std::uint64_t> play() {
    for (int i = 3 + below(3); i > 0; --i) {
      const int rack = below(2);
      ++racks_.at(static_cast<std::size_t>(rack));
      cluster_.addNode(rack);
    }
    stream();
    for (int i = 2 + below(3); i > 0; --i)
      cluster_.after(below(200) * 1s, [this, i] { submitGang(i); });
    for (int i = below(8); i > 0; --i) cluster_.after(below(400) * 1s, [this] { trouble(); });
    cluster_.runUntil(420s);
    while (with_options_ && waiting() != nullptr) {
      if (cluster_.now() > 1h)
        throw std::runtime_error(waiting()->name + " fits the empty cluster, and never ends");
      cluster_.runUntil(cluster_.now() + 30s);
    }
    return cluster_.counts;
  }

 private:
  int below(std::size_t bound) { return static_cast<int>(rng_.below(bound)); }

  // Keeps four small pods pending, so that they take any freed capacity immediately.
  void stream() {
    for (std::size_t i = cluster_.waitingSinglePods(); i < 4; ++i)
      cluster_.submit(
          {fmt::format("s{}", cluster_.jobs.size()), {1 << below(3)}, (30 + below(90)) * 1s});
    cluster_.after(8s, [this] { stream(); });
  }

  // Returns random GPU counts for a gang's pods, and whether the gang fits in the empty cluster.
  // The counts are powers of two, so the gang fits whenever their sum does.
  std::pair<std::vector<int>, bool> sizes(bool one_rack) {
    std::vector<int> gpus(2 + rng_.below(4), 2 << below(3));
    if (below(4) == 0) gpus.back() /= 2;
    int sum = 0;
    for (const int each : gpus) sum += each;
    return {gpus,
            sum <= kGpusOfNode * (one_rack ? std::ranges::max(racks_) : racks_[0] + racks_[1])};
  }

  void submitGang(int number) {
    const bool one_rack = below(4) == 0;
    auto [gpus, fits] = sizes(one_rack);
    cluster_.submit({fmt::format("g{}", number), gpus, (60 + below(180)) * 1s,
                     below(5) == 0 ? 1 : 0, one_rack, fits});
  }

  void trouble() {
    std::vector<JobCluster::Job*> gangs;
    for (JobCluster::Job& job : cluster_.jobs) {
      if (job.gpus.size() > 1 && !job.ended) gangs.push_back(&job);
    }
    const int dice = below(10);
    if (dice == 0 || gangs.empty()) return cluster_.changeLeader();
    JobCluster::Job& job = *gangs[rng_.below(gangs.size())];
    if (dice < 4) return cluster_.loseNode(rng_.below(100), (60 + below(300)) * 1s);
    if (dice < 8) return cluster_.failMember(job, rng_.below(100));
    auto [gpus, fits] = sizes(job.one_rack);
    ++cluster_.counts["created again"];
    cluster_.createAgain(job, gpus, fits);
  }

  [[nodiscard]] const JobCluster::Job* waiting() const {
    const auto found = std::ranges::find_if(cluster_.jobs, [](const auto& job) {
      return job.gpus.size() > 1 && job.fits && !job.ended;
    });
    return found == cluster_.jobs.end() ? nullptr : &*found;
  }

  base::Rng rng_;
  const bool with_options_;
  JobCluster cluster_;
  std::array<int, 2> racks_{};
};

TEST(GangLives, NoGangStartsPartlyAndAllFinishIfHoldsAndEvictionAreEnabled) {
  const std::uint64_t first = numberIn("STOWAGE_FIRST_STORY", 1);
  const std::uint64_t stories = numberIn("STOWAGE_STORIES", 100);
  std::map<std::string, std::uint64_t> counts;
  for (std::uint64_t seed = first; seed < first + stories; ++seed) {
    try {
      for (const auto& [what, count] : Life(seed, seed % 5 != 0, stories == 1).play())
        counts[what] += count;
    } catch (const std::runtime_error& broken) {
      ADD_FAILURE() << "story " << seed << ": " << broken.what();
    }
  }
  for (const char* what : {"held for the first", "held for a lost member", "preempted",
                           "evicted below the minimum", "created again"}) {
    fmt::print("{}: {}\n", what, counts[what]);
    EXPECT_GE(counts[what], stories / 100) << "too few to show anything: " << what;
  }
}

// Waiting times are in minutes. A Job that never starts counts as waiting until the simulation
// ends.
struct Waits {
  double largest_tenth = 0;  // the mean wait of Jobs with more than two pods
  double longest = 0;
  double others = 0;       // the mean wait of all other Jobs
  double gpus_in_use = 0;  // in percent
};

struct Stream {
  // Each new Job gets one of these 20 sizes at random. A size is a number of whole nodes, and 0
  // means one pod with 1, 2 or 4 GPUs.
  std::array<std::size_t, 20> nodes;
  // The share of all GPUs that the Jobs request.
  double load = 0;
};
constexpr std::array<std::size_t, 20> kMostlySmall = {4, 4};
constexpr std::array<std::size_t, 20> kMostlyGangs = {8, 4, 2, 2, 2, 2};

// Simulates 16 nodes. The gaps between Jobs and their run times are exponentially distributed.
Waits waitsIn(const Stream& stream, const config::GangsConfig& gangs, Duration length,
              std::uint64_t seed) {
  constexpr int kNodes = 16;
  constexpr double kMeanRun = 600;
  base::Rng rng(seed);
  JobCluster cluster(gangs, false);
  for (int i = 0; i < kNodes; ++i) cluster.addNode(0);
  const auto exponential = [&](double mean) {
    const double seconds = -mean * std::log(static_cast<double>(1 + rng.below(1'000'000)) / 1e6);
    return std::chrono::duration_cast<Duration>(std::chrono::duration<double>(seconds));
  };
  double mean_gpus = 0;
  for (const std::size_t nodes : stream.nodes)
    mean_gpus += (nodes == 0 ? 7.0 / 3 : static_cast<double>(nodes * kGpusOfNode)) / 20;
  const double gap = mean_gpus * kMeanRun / (stream.load * kNodes * kGpusOfNode);
  for (Duration at = exponential(gap); at < length; at += exponential(gap)) {
    const std::size_t nodes = stream.nodes.at(rng.below(20));
    const auto gpus =
        nodes == 0 ? std::vector<int>{1 << rng.below(3)} : std::vector<int>(nodes, kGpusOfNode);
    cluster.after(at, [&cluster, gpus, run = exponential(kMeanRun) + 1s] {
      cluster.submit({fmt::format("j{}", cluster.jobs.size()), gpus, run});
    });
  }
  cluster.runUntil(length);
  std::array<std::pair<double, double>, 2> sums{};
  double longest = 0;
  for (const JobCluster::Job& job : cluster.jobs) {
    auto& [minutes, jobs] = sums.at(job.gpus.size() > 2 ? 0 : 1);
    const double wait = base::inSeconds(job.started.value_or(length) - job.created) / 60;
    longest = std::max(longest, wait);
    minutes += wait;
    ++jobs;
  }
  return {sums[0].first / sums[0].second, longest, sums[1].first / sums[1].second,
          100 * cluster.gpu_time / (base::inSeconds(length) * kNodes * kGpusOfNode)};
}

TEST(GangStream, HoldForFirstAfterShortensTheLongestWait) {
  const Stream stream{kMostlyGangs, 0.8};
  EXPECT_LT(waitsIn(stream, {1h, 10min}, 8h, 1).longest, waitsIn(stream, {}, 8h, 1).longest);
}

// Prints the table for the section "The hold for the first gang" in bench/README.md.
TEST(GangStream, DISABLED_Table) {
  constexpr int kSeeds = 4;
  for (const Stream& stream : {Stream{kMostlyGangs, 0.6},
                               {kMostlyGangs, 0.8},
                               {kMostlySmall, 0.8},
                               {kMostlySmall, 0.95}}) {
    for (const Duration after : {0min, 10min, 60min}) {
      Waits sum;
      for (std::uint64_t seed = 1; seed <= kSeeds; ++seed) {
        const Waits one = waitsIn(stream, {1h, after}, 12h, seed);
        sum = {sum.largest_tenth + one.largest_tenth, sum.longest + one.longest,
               sum.others + one.others, sum.gpus_in_use + one.gpus_in_use};
      }
      EXPECT_GT(sum.gpus_in_use, 0);
      fmt::print("| mostly {} | {:.0f} | {:.0f}m | {:.0f} | {:.0f} | {:.1f} | {:.0f} |\n",
                 stream.nodes == kMostlySmall ? "small" : "gangs", 100 * stream.load,
                 base::inSeconds(after) / 60, sum.largest_tenth / kSeeds, sum.longest / kSeeds,
                 sum.others / kSeeds, sum.gpus_in_use / kSeeds);
    }
  }
}

}  // namespace
}  // namespace stowage::testing::job_cluster
