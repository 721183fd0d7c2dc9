// Tests pods with long lists in their affinity and spread rules. The tests check when such a pod is
// refused, how much memory it uses once placed, and that its removal frees the memory. They count
// list entries instead of measuring time.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/rng.h"
#include "scheduling/cache/peers/peer_index.h"
#include "scheduling/cache/peers/rule_entries.h"
#include "testing/scheduling/scheduler_harness.h"

namespace stowage::testing {
namespace {

using kubeapi::SelectorOperator;
using scheduling::kMaxRuleEntries;
using scheduling::PodCounters;
using scheduling::PodPredicate;
using scheduling::PodTerm;
using ::testing::HasSubstr;

constexpr const char* kHost = "kubernetes.io/hostname";

std::vector<base::Symbol> names(const std::string& prefix, std::size_t count) {
  std::vector<base::Symbol> out;
  for (std::size_t i = 0; i < count; ++i) out.emplace_back(prefix + std::to_string(i));
  return out;
}

kubeapi::PodAffinityTerm away(std::string_view app, std::vector<base::Symbol> namespaces = {}) {
  kubeapi::PodAffinityTerm term;
  term.label_selector = selector("app=" + std::string(app));
  term.namespaces = std::move(namespaces);
  term.topology_key = kHost;
  return term;
}

NodeBuilder host(std::string_view name) {
  return makeNode(name).cpu("8").memory("8Gi").label(kHost, name);
}

// ---- the limit on entries ----

struct Case {
  const char* list;
  std::function<void(kubeapi::Pod& pod, std::vector<base::Symbol> entries)> fill;
};
void PrintTo(const Case& c, std::ostream* out) { *out << c.list; }

kubeapi::LabelSelector oneOf(std::vector<base::Symbol> values) {
  return {{{"app", SelectorOperator::kIn, std::move(values)}}};
}

std::vector<Case> cases() {
  using Values = std::vector<base::Symbol>;
  const auto peer = [](kubeapi::Pod& pod) -> kubeapi::PodAffinityTerm& {
    auto& term = pod.spec.affinity.pod_anti_affinity.preferred.emplace_back();
    term.weight = 1;
    term.term.topology_key = kHost;
    return term.term;
  };
  return {
      {"namespaces", [=](kubeapi::Pod& pod, Values all) { peer(pod).namespaces = std::move(all); }},
      {"values of labelSelector",
       [=](kubeapi::Pod& pod, Values all) { peer(pod).label_selector = oneOf(std::move(all)); }},
      {"values of namespaceSelector",
       [=](kubeapi::Pod& pod, Values all) {
         peer(pod).namespace_selector = oneOf(std::move(all));
       }},
      {"matchLabelKeys",
       [=](kubeapi::Pod& pod, Values all) { peer(pod).match_label_keys = std::move(all); }},
      {"matchLabels",
       [=](kubeapi::Pod& pod, const Values& all) {
         auto& requirements = peer(pod).label_selector.emplace().requirements;
         for (const auto& key : all) requirements.push_back({key, SelectorOperator::kIn, {"v"}});
       }},
      {"values of a spread constraint",
       [](kubeapi::Pod& pod, Values all) {
         auto& constraint = pod.spec.spread.emplace_back();
         constraint.topology_key = kHost;
         constraint.do_not_schedule = false;
         constraint.label_selector = oneOf(std::move(all));
       }},
      {"values of preferred node affinity",
       [](kubeapi::Pod& pod, Values all) {
         pod.spec.affinity.node_preferred.push_back(
             {1, {{{"disk", SelectorOperator::kIn, std::move(all)}}, {}}});
       }},
      {"values of required node affinity",
       [](kubeapi::Pod& pod, Values all) {
         pod.spec.affinity.node_required.emplace().terms.push_back(
             {{{"disk", SelectorOperator::kNotIn, std::move(all)}}, {}});
       }},
  };
}

class LongList : public ::testing::TestWithParam<Case> {};

TEST_P(LongList, IsRefusedBeyondTheLimitAndPlacedUpToIt) {
  SchedulerHarness h;
  h.add(host("n"));
  const auto pod = [](std::string_view name, std::size_t entries) {
    PodBuilder builder = makePod(name);
    GetParam().fill(builder.edit(), names("x", entries));
    return builder.build();
  };
  h.add(pod("fits", kMaxRuleEntries));
  h.settle();
  EXPECT_EQ(h.boundTo("fits"), "n") << h.lastCondition();
  h.add(pod("long", kMaxRuleEntries + 1));
  h.settle();
  EXPECT_EQ(h.boundTo("long"), "");
  EXPECT_EQ(h.lastCondition(),
            "spec.affinity and spec.topologySpreadConstraints with more than 10000 entries in all "
            "lists together (this pod has 10001) is not supported by this version of "
            "stowage-scheduler");
  ASSERT_FALSE(h.status.patches.empty());
  EXPECT_EQ(h.status.patches.back().reason, "SchedulerError");
  h.advance(std::chrono::seconds(30));
  h.add(host("m"));
  h.add(makePod("other").label("app", "x1").node("m"));
  EXPECT_EQ(h.settle(), 0) << "no event helps it";
}

INSTANTIATE_TEST_SUITE_P(Lists, LongList, ::testing::ValuesIn(cases()));

TEST(LongListTest, AllListsCountTogether) {
  PodBuilder pod = makePod("p");
  for (const Case& c : cases()) c.fill(pod.edit(), names("x", 10));
  const auto entries = scheduling::ruleEntries(*pod.build());
  EXPECT_EQ(entries.nodes, 20U);
  EXPECT_EQ(entries.peers, 50U);
  EXPECT_EQ(entries.spread, 10U);
}

// ---- cached predicates ----

// PodCounters caches how many pods match a predicate, such as an affinity term. A predicate is
// short or long, depending on the number of entries in its lists.
class KeptPredicates : public ::testing::Test {
 protected:
  // Counts the pods that match a term, as the scheduling attempt of a short-lived pod would.
  void ask(const kubeapi::PodAffinityTerm& term) {
    counters_.count({{scheduling::podTermOf(term, "default")}, false});
  }
  scheduling::NamespaceLabels namespaces_;
  PodCounters counters_{namespaces_, [](const PodTerm&, const PodCounters::Visit&) {}};
};

TEST_F(KeptPredicates, LongPredicatesHaveACombinedLimit) {
  for (int i = 0; i < 200; ++i) {
    ask(away("a" + std::to_string(i), names("ns-" + std::to_string(i) + "-", 5000)));
  }
  EXPECT_LE(counters_.entries(), PodCounters::kMaxLongEntries + 10);
  EXPECT_LE(counters_.size(), 3U);
}

TEST_F(KeptPredicates, LongPredicatesDoNotEvictShortOnes) {
  for (int i = 0; i < 1000; ++i) ask(away("app-" + std::to_string(i)));
  for (int i = 0; i < 50; ++i) ask(away("long", names(std::to_string(i) + "-", 9000)));
  EXPECT_EQ(counters_.size(), 1001U);
}

TEST_F(KeptPredicates, ShortPredicatesHaveACombinedLimit) {
  for (int i = 0; i < 4096; ++i) {
    ask(away("a", names("ns-" + std::to_string(i) + "-", PodCounters::kMaxShortLength - 1)));
  }
  EXPECT_LE(counters_.entries(), PodCounters::kMaxShortEntries + 10);
}

// ---- placed pods ----

kubeapi::PodPtr keeper(const kubeapi::PodAffinityTerm& term) {
  PodBuilder pod = makePod("keeper").node("n");
  pod.edit().spec.affinity.pod_anti_affinity.required.push_back(term);
  return pod;
}

std::vector<base::Symbol> withDefault(std::size_t count) {
  auto namespaces = names("ns-", count - 1);
  namespaces.emplace_back("default");
  return namespaces;
}

TEST(PlacedPodWithALongList, UsesOneIndexEntryThatIsRemovedWithThePod) {
  scheduling::ClusterCache cache;
  cache.setNode(host("n"));
  const auto pod = keeper(away("web", withDefault(5000)));
  cache.setPlaced(pod);
  const auto& terms = cache.peers().terms();
  EXPECT_EQ(terms.places(), 1U);
  int found = 0;
  const auto count = [&](const auto&) { ++found; };
  terms.matching(*makePod("p").label("app", "web").build(), count);
  EXPECT_EQ(found, 1);
  terms.matching(*makePod("p").ns("far").label("app", "web").build(), count);
  EXPECT_EQ(found, 1);
  cache.remove(pod->meta.uid);
  EXPECT_EQ(terms.size() + terms.places(), 0U);
}

TEST(PlacedPodWithALongList, IsNotIndexedIfItExceedsTheLimit) {
  scheduling::ClusterCache cache;
  cache.setNode(host("n"));
  const auto pod = keeper(away("web", withDefault(kMaxRuleEntries + 1)));
  cache.setPlaced(pod);
  EXPECT_EQ(cache.peers().terms().size(), 0U);
  cache.remove(pod->meta.uid);
  EXPECT_TRUE(cache.consistent());
}

// ---- searching a sorted list gives the same result as scanning the original ----

TEST(SortedLists, SelectTheSamePodsAsTheTermItself) {
  base::Rng rng(7);
  scheduling::NamespaceLabels namespaces;
  for (int i = 0; i < 10; ++i) {
    auto ns = std::make_shared<kubeapi::Namespace>();
    ns->meta.name = "ns" + std::to_string(i);
    ns->meta.labels.set("team", "v" + std::to_string(i));
    namespaces.set(ns);
  }
  const auto values = [&](const std::string& prefix) {
    std::vector<base::Symbol> out;
    for (std::uint64_t i = rng.below(40); i > 0; --i) {
      out.emplace_back(prefix + std::to_string(rng.below(40)));
    }
    return out;
  };
  const auto random_selector = [&](const char* key) {
    constexpr SelectorOperator kOps[] = {SelectorOperator::kIn, SelectorOperator::kNotIn,
                                         SelectorOperator::kExists,
                                         SelectorOperator::kDoesNotExist};
    kubeapi::LabelSelector made;
    if (rng.below(8) != 0) made.requirements.push_back({key, kOps[rng.below(4)], values("v")});
    return made;
  };
  int selected = 0;
  for (int i = 0; i < 5000; ++i) {
    kubeapi::PodAffinityTerm term;
    if (rng.below(10) != 0) term.label_selector = random_selector("app");
    if (rng.below(2) == 0) term.namespaces = values("ns");
    if (rng.below(2) == 0) term.namespace_selector = random_selector("team");
    auto pod = makePod("p").ns("ns" + std::to_string(rng.below(12)));
    if (rng.below(4) != 0) pod.label("app", "v" + std::to_string(rng.below(40)));
    const auto unknown = rng.below(2) == 0 ? scheduling::UnknownNamespace::kNoMatch
                                           : scheduling::UnknownNamespace::kNoLabels;
    const bool by_term = scheduling::selects(term, "ns1", *pod.build(), namespaces, unknown);
    const bool sorted =
        scheduling::selects(scheduling::podTermOf(term, "ns1"), *pod.build(), namespaces, unknown);
    ASSERT_EQ(by_term, sorted) << "round " << i;
    selected += sorted ? 1 : 0;
  }
  EXPECT_GT(selected, 200) << "both answers occur";
}

}  // namespace
}  // namespace stowage::testing
