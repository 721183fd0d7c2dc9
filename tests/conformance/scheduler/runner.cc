#include "conformance/scheduler/runner.h"

#include <algorithm>
#include <optional>
#include <stdexcept>

#include "conformance/apimachinery_oracle.h"
#include "conformance/scheduler/shrinker.h"
#include "conformance/scheduler/subject.h"
#include "testing/controlplane/kubernetes_version.h"

namespace stowage::conformance {
namespace {

constexpr std::uint64_t kBatch = 64;

// Only this many kinds of difference get a shrunk example. The others are just counted.
constexpr std::size_t kMostMadeSmall = 60;

json ourAnswer(const json& question, std::uint64_t history,
               const kubeapi::SchedulerFeatures& features) {
  try {
    return askSubject(question, history, features);
  } catch (const std::exception& error) {
    return {{"error", error.what()}};
  }
}

}  // namespace

Runner::Runner()
    : features_(kubeapi::schedulerFeatures(testing::minorOf(oracleVersion()))),
      oracle_(buildOracle("scheduler")) {}

std::vector<Difference> Runner::compareAll(const json& question, const json& ours,
                                           const json& upstream) {
  if (upstream.contains("error") || ours.contains("error")) {
    return {{"question", "upstream: " + upstream.value("error", "fine") +
                             "; ours: " + ours.value("error", "fine")}};
  }
  std::vector<Difference> differences;
  const std::size_t pods = question["pods"].size();
  for (std::size_t i = 0; i < pods; ++i) {
    const Mask mask = maskOfPod(question, question["pods"][i], features_);
    if (mask.scope == Mask::Scope::kPod) continue;
    const bool preemption =
        mask.scope != Mask::Scope::kPreemption && question.value("preempt", false);
    if (auto found = compareAnswers(upstream["pods"][i], ours["pods"][i], preemption)) {
      found->detail =
          question["pods"][i]["metadata"]["name"].get<std::string>() + ", " + found->detail;
      differences.push_back(std::move(*found));
    }
  }
  return differences;
}

void Runner::count(const json& question, const json& answers) {
  json compared = json::array();
  for (std::size_t i = 0; i < answers.size(); ++i) {
    const Mask mask = maskOfPod(question, question["pods"][i], features_);
    if (mask.scope != Mask::Scope::kNothing) statistics_.countMasked(mask, 1);
    if (mask.scope == Mask::Scope::kPod) continue;
    compared.push_back(answers[i]);
    if (mask.scope == Mask::Scope::kPreemption) compared.back().erase("preemption");
  }
  statistics_.countCase(compared);
  statistics_.countVerdicts(question["nodes"].size() * compared.size());
}

std::vector<Difference> Runner::compareOne(const json& question, std::uint64_t history) {
  oracle_.send({question.dump()});
  const json ours = ourAnswer(question, history, features_);
  return compareAll(question, ours, json::parse(oracle_.receive()));
}

void Runner::add(std::vector<Finding>& findings, std::uint64_t index, const json& question,
                 std::vector<Difference> differences) {
  for (Difference& difference : differences) {
    const auto known = std::find_if(findings.begin(), findings.end(), [&](const Finding& finding) {
      return finding.difference.kind == difference.kind;
    });
    if (known != findings.end()) {
      ++known->pods;
    } else {
      findings.push_back({1, index, std::move(difference), question});
    }
  }
}

void Runner::makeSmall(Finding& finding) {
  const auto same = [&](const json& candidate) -> std::optional<Difference> {
    if (maskOfCase(candidate).scope != Mask::Scope::kNothing) return std::nullopt;
    for (Difference& found : compareOne(candidate, finding.index)) {
      if (found.kind == finding.difference.kind) return std::move(found);
    }
    return std::nullopt;
  };
  finding.smallest = shrink(std::move(finding.smallest),
                            [&](const json& candidate) { return same(candidate).has_value(); });
  if (auto found = same(finding.smallest)) finding.difference = std::move(*found);
}

std::vector<Runner::Finding> Runner::run(std::uint64_t seed, std::uint64_t first,
                                         std::uint64_t number, const GeneratorOptions& options) {
  for (const std::string& plugin : filtersThatMustSayNo(options)) {
    statistics_.expectRejections(plugin);
  }
  std::vector<Finding> findings;
  for (std::uint64_t begin = first; begin < first + number; begin += kBatch) {
    const std::uint64_t end = std::min(begin + kBatch, first + number);
    std::vector<json> questions;
    std::vector<std::string> lines;
    std::vector<std::uint64_t> indices;
    for (std::uint64_t index = begin; index < end; ++index) {
      json question = makeCase(seed, index, options);
      if (const Mask mask = maskOfCase(question); mask.scope != Mask::Scope::kNothing) {
        statistics_.countMasked(mask, question["pods"].size());
        continue;
      }
      lines.push_back(question.dump());
      questions.push_back(std::move(question));
      indices.push_back(index);
    }
    oracle_.send(std::move(lines));
    std::vector<json> ours;
    for (std::size_t i = 0; i < questions.size(); ++i) {
      ours.push_back(ourAnswer(questions[i], indices[i], features_));
    }
    for (std::size_t i = 0; i < questions.size(); ++i) {
      const json upstream = json::parse(oracle_.receive());
      add(findings, indices[i], questions[i], compareAll(questions[i], ours[i], upstream));
      if (upstream.contains("pods")) count(questions[i], upstream["pods"]);
    }
  }
  std::stable_sort(findings.begin(), findings.end(),
                   [](const Finding& a, const Finding& b) { return a.pods > b.pods; });
  for (const Finding& finding : findings) statistics_.countDifferences(finding.pods);
  for (std::size_t i = 0; i < std::min(findings.size(), kMostMadeSmall); ++i) {
    makeSmall(findings[i]);
  }
  return findings;
}

}  // namespace stowage::conformance
