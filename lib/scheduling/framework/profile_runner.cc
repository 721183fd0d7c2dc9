#include "scheduling/framework/profile_runner.h"

#include <algorithm>

#include "base/check.h"
#include "scheduling/cycle/fit_error.h"
#include "scheduling/hashing.h"
#include "scheduling/peers/rule_entries.h"

namespace stowage::scheduling {
namespace {

using placement::Choice;
using placement::FilterResult;
using placement::Fit;
using placement::kNoNode;
using placement::NodeIndex;

// Pods that name at most so many nodes are decided without the cache: a daemon set's pods all
// differ.
constexpr std::size_t kFewNames = 64;

bool isPreference(const PluginDefinition& plugin) {
  return plugin.score_role == config::ScoreRole::kPreference;
}

}  // namespace

ProfileRunner::ProfileRunner(const Profile& profile, ClusterCache& cache, std::size_t max_shapes,
                             bool verify, const base::Clock* clock)
    : profile_(profile),
      cache_(cache),
      clock_(clock),
      watch_(clock, 0, 0),
      shapes_([this](Shape& shape) { prepare(shape); },
              [this](ShapeId id) {
                cached_results_->forget(id);
                epochs_.erase(id);
                score_epochs_.erase(id);
              }) {
  const Handle handle{profile_.args, cache, cache.features(), profile_.scheduler_name};
  addFilters(handle);
  placement::NodeRules& rules = *this;
  cached_results_ =
      std::make_unique<placement::ShapeCache>(cache_.state(), rules, addScores(handle), max_shapes);
  cached_results_->setVerify(verify);
  evaluations_.filters.resize(filters_.size());
  evaluations_.scores.resize(score_names_.size());
  watch_ = CycleTimer(clock, filters_.size(), score_names_.size());
  std::size_t window = selection_ == nullptr ? 0 : selection_->window();
  for (const auto& score : scores_) window = std::max(window, score->window());
  arrivals_.setWindow(window);
}

void ProfileRunner::addFilters(const Handle& handle) {
  for (const config::PluginUse& use : profile_.at(ExtensionPoint::kFilter)) {
    const auto id = findPlugin(use.name);
    if (!id) continue;
    enabled_ |= bitOf(*id);
    const PluginDefinition& plugin = knownPlugins()[*id];
    if (plugin.filter != nullptr) {
      filters_.push_back({plugin.filter(handle), *id});
    } else if (plugin.inter_pod_filter != nullptr) {
      peers_.addFilter(plugin.inter_pod_filter(handle), static_cast<std::uint8_t>(filters_.size()),
                       *id);
      filters_.push_back({nullptr, *id});
    } else {
      continue;  // not built: pods that need it are refused by name
    }
    filter_names_.push_back(use.name);
  }
  STOWAGE_CHECK(filters_.size() < 32, "more filters than bits for them");
  requires_nodes_ = std::any_of(filters_.begin(), filters_.end(), [](const LocalFilter& filter) {
    return filter.plugin != nullptr && filter.plugin->requiresNodes();
  });
  while (first_unsteady_ < filters_.size() && filters_[first_unsteady_].plugin != nullptr &&
         filters_[first_unsteady_].plugin->acceptsFewerPods()) {
    ++first_unsteady_;
  }
}

std::vector<placement::ScoreColumn> ProfileRunner::addScores(const Handle& handle) {
  std::vector<placement::ScoreColumn> columns;
  std::vector<std::pair<const PluginDefinition*, const config::PluginUse*>> inter_pod;
  const std::string selecting = addSelection(handle);
  for (const config::PluginUse& use : profile_.at(ExtensionPoint::kScore)) {
    const auto id = findPlugin(use.name);
    if (!id) continue;
    enabled_ |= bitOf(*id);
    const PluginDefinition& definition = knownPlugins()[*id];
    if (use.weight == 0 || (selection_ != nullptr && !isPreference(definition))) continue;
    if (definition.inter_pod_score != nullptr) inter_pod.emplace_back(&definition, &use);
    if (definition.score == nullptr) continue;
    auto plugin = definition.score(handle);
    if (plugin == nullptr) continue;  // switched off
    placement::ScoreColumn column;
    column.normalise = plugin->normalise();
    column.weight = use.weight;
    column.raw_breaks_ties = plugin->rawBreaksTies();
    columns.push_back(column);
    if (isPreference(definition)) preferences_.push_back(scores_.size());
    if (spreading_ == nullptr) spreading_ = plugin->replicaSpreading();
    reads_images_ |= plugin->readsImages();
    score_names_.push_back(use.name);
    scores_.push_back(std::move(plugin));
  }
  for (std::size_t i = 0; i < columns.size(); ++i) {
    if (columns.size() == preferences_.size() + 1)
      columns[i].normalise = scores_[i]->normaliseBesidePreferences();
    normalise_.push_back(columns[i].normalise);
  }
  // Their names stand behind those of the cached scores.
  for (const auto& [definition, use] : inter_pod) {
    peers_.addScore(definition->inter_pod_score(handle), *use, score_names_.size());
    score_names_.push_back(use->name);
  }
  if (selection_ != nullptr) score_names_.push_back(selecting);
  return columns;
}

ProfileRunner::~ProfileRunner() = default;

void ProfileRunner::prepare(Shape& shape) {
  ResourceTable& table = cache_.resources();
  const ShapeSpec& spec = shape.spec;
  auto requests = std::make_shared<const ResolvedRequests>(table, spec.amounts, spec.non_zero_cpu,
                                                           spec.non_zero_memory);
  shape.requests = requests;
  shape.fit_requests = requests;
  shape.score_requests = requests;
  if (const auto& level = spec.container_level) {
    shape.score_requests = std::make_shared<const ResolvedRequests>(
        table, level->amounts, level->non_zero_cpu, level->non_zero_memory);
  }
  shape.active_filters = 0;
  for (std::size_t i = 0; i < filters_.size(); ++i) {
    const FilterPlugin* local = filters_[i].plugin.get();
    if (local == nullptr) continue;
    local->prepare(shape);
    if (local->applies(shape)) shape.active_filters |= 1U << i;
  }
}

void ProfileRunner::resourceAppeared() {
  shapes_.prepareAgain([](const Shape& shape) {
    return !shape.requests->absent().empty() || !shape.score_requests->absent().empty();
  });
}

ShapeId ProfileRunner::acquireShape(const kubeapi::Pod& pod) {
  // Such a pod is refused: its lists are never asked, and need no second copy while it waits.
  if (ruleEntries(pod).total() > kMaxRuleEntries) return shapes_.acquire({});
  return shapes_.acquire(shapeSpecOf(pod, reads_images_, cache_.features()));
}

bool ProfileRunner::namesNodes(const Shape& shape) const {
  return requires_nodes_ && shape.required_nodes.nodeNames().has_value();
}

FilterResult ProfileRunner::check(ShapeId id, NodeIndex node) {
  const Shape& shape = shapes_.at(id);
  const NodeInfo& info = cache_.nodeAt(node);
  if (namesNodes(shape) && !shape.required_nodes.nodeNames()->contains(info.name)) {
    return {.reasons = 0, .rule = kNotNamedRule, .fit = Fit::kUnresolvable};
  }
  const NodeView view = cache_.view(info);
  for (std::size_t i = 0; i < filters_.size(); ++i) {
    if ((shape.active_filters >> i & 1) == 0) continue;
    ++evaluations_.filters[i];
    const FilterResult result = watch_.filter(
        i, [&] { return filters_[i].plugin->check(shape, view, static_cast<std::uint8_t>(i)); });
    if (result.fit != Fit::kFits) return result;
  }
  return {};
}

void ProfileRunner::score(ShapeId id, NodeIndex node, std::span<std::int64_t> raw) {
  const Shape& shape = shapes_.at(id);
  const NodeView view = cache_.view(cache_.nodeAt(node));
  for (std::size_t i = 0; i < scores_.size(); ++i) {
    raw[i] = 0;
    if (!scores_[i]->applies(shape)) continue;
    ++evaluations_.scores[i];
    watch_.score(i, [&] { raw[i] = scores_[i]->score(shape, view); });
  }
}

// Results that read objects beside nodes are void when those changed.
void ProfileRunner::forgetIfStale(ShapeId id) {
  const Shape& shape = shapes_.at(id);
  std::uint64_t epoch = 0;
  for (std::size_t i = 0; i < filters_.size(); ++i) {
    if ((shape.active_filters >> i & 1) != 0) epoch += filters_[i].plugin->epoch(shape);
  }
  if (epoch == 0) return;
  std::uint64_t& known = epochs_[id];
  if (known != epoch) cached_results_->forget(id);
  known = epoch;
}

// Likewise for scores; nodes' own changes are the cache's to see.
void ProfileRunner::forgetScoresIfStale(ShapeId id) {
  bool renewed = false;
  HashBuilder epochs;
  bool any = false;
  for (const auto& score : scores_) {
    renewed |= score->renewed();
    const std::uint64_t epoch = score->epoch(shapes_.at(id));
    if (epoch == 0) continue;
    any = true;
    epochs.add(epoch);
  }
  if (renewed) cached_results_->forgetScores();
  if (!any) return;
  const auto [known, is_new] = score_epochs_.try_emplace(id, epochs.value());
  if (is_new || known->second == epochs.value()) return;
  cached_results_->forgetScores(id);
  known->second = epochs.value();
}

void ProfileRunner::arrived(ShapeId id) {
  if (selection_ != nullptr) selection_->arrived(shapes_.at(id));
  for (const auto& score : scores_) score->arrived(shapes_.at(id));
  arrivals_.add(shapes_.at(id));
}

void ProfileRunner::setArrivals(const std::vector<kubeapi::PodPtr>& pods) {
  arrivals_.assign(pods);
  std::unordered_map<const kubeapi::Pod*, ShapeId> ids;
  std::vector<const Shape*> shapes;
  for (const kubeapi::PodPtr& pod : arrivals_.list()) {
    const auto [known, is_new] = ids.try_emplace(pod.get(), kNoShape);
    if (is_new) known->second = acquireShape(*pod);
    shapes.push_back(&shapes_.at(known->second));
  }
  if (selection_ != nullptr) selection_->setArrivals(shapes);
  for (const auto& score : scores_) score->setArrivals(shapes);
  cached_results_->forgetScores();
  for (const auto& [pod, id] : ids) shapes_.release(id);
}

std::optional<ProfileRunner::Explanation> ProfileRunner::preFilter(const Attempt& attempt) {
  watch_.begin(CycleTimer::Phase::kPreFilter);
  const Shape& shape = shapes_.at(attempt.shape);
  std::optional<Explanation> rejection;
  for (std::size_t i = 0; i < filters_.size(); ++i) {
    if ((shape.active_filters >> i & 1) == 0) continue;
    const auto why = filters_[i].plugin->preFilter(attempt.pod, shape);
    if (!why) continue;
    // As upstream, the last rejection is reported. An unresolvable one ends the loop.
    rejection = Explanation{fitErrorMessage(cache_.nodeCount(), why->message),
                            bitOf(filters_[i].id), why->unresolvable, why->message};
    if (why->unresolvable) break;
  }
  watch_.enter(CycleTimer::Phase::kFilter);
  if (rejection) watch_.end();
  return rejection;
}

Choice ProfileRunner::decideAmongNamed(ShapeId id, const Shape& shape,
                                       std::span<const NodeFilterResult> blocked, bool& several) {
  Choice choice;
  for (const Symbol& name : *shape.required_nodes.nodeNames()) {
    const NodeIndex node = cache_.state().findNode(name);
    if (node == kNoNode) continue;
    ++choice.evaluated;
    if (findNode(blocked, node) != nullptr) continue;
    if (peers_.combined(check(id, node), node, evaluations_.filters).fit != Fit::kFits) continue;
    choice.node = node;
    ++choice.feasible;
  }
  several = choice.feasible > 1;
  return choice;
}

void ProfileRunner::keepCandidates(const Attempt& attempt,
                                   std::span<const NodeFilterResult> blocked) {
  cached_results_->feasible(attempt.shape, candidates_);
  watch_.enter(CycleTimer::Phase::kFilter);
  std::erase_if(candidates_, [&](NodeIndex node) { return findNode(blocked, node) != nullptr; });
  peers_.keepFeasible(candidates_, evaluations_.filters, watch_);
}

std::vector<NodeIndex> ProfileRunner::feasibleNodes(const Attempt& attempt,
                                                    std::span<const NodeFilterResult> blocked) {
  forgetIfStale(attempt.shape);
  peers_.prepareFilters(attempt, shapes_.at(attempt.shape));
  keepCandidates(attempt, blocked);
  return candidates_;
}

void ProfileRunner::addExtenderScores(const Attempt& attempt) {
  if (attempt.advice == nullptr) return;
  extra_.resize(candidates_.size(), 0);
  for (std::size_t i = 0; i < candidates_.size(); ++i) {
    const auto score = attempt.advice->scores.find(candidates_[i]);
    if (score != attempt.advice->scores.end()) extra_[i] += score->second;
  }
}

Choice ProfileRunner::decideAmongAll(const Attempt& attempt,
                                     std::span<const NodeFilterResult> blocked) {
  keepCandidates(attempt, blocked);
  const std::size_t feasible = candidates_.size();
  keepLeastAvoided(candidates_, attempt.avoided, [](NodeIndex node) { return node; });
  watch_.enter(CycleTimer::Phase::kScore);
  if (candidates_.size() > 1) {
    peers_.score(candidates_, extra_, evaluations_.scores, watch_);
    addExtenderScores(attempt);
  } else {
    extra_.clear();
  }
  cached_results_->totals(attempt.shape, candidates_, extra_, totals_);
  return selectFromTotals(attempt, feasible);
}

Choice ProfileRunner::bestNode(const Attempt& attempt, std::span<const NodeFilterResult> blocked) {
  if (!watch_.running()) watch_.begin(CycleTimer::Phase::kFilter);
  const Choice choice = choose(attempt, blocked);
  watch_.end();
  return choice;
}

Choice ProfileRunner::choose(const Attempt& attempt, std::span<const NodeFilterResult> blocked) {
  const ShapeId id = attempt.shape;
  const Shape& shape = shapes_.at(id);
  forgetIfStale(id);
  forgetScoresIfStale(id);
  crowded_ = kNoNode;
  const bool peers = peers_.prepare(attempt, shape);
  if (namesNodes(shape) && shape.required_nodes.nodeNames()->size() <= kFewNames) {
    bool several = false;
    const Choice choice = decideAmongNamed(id, shape, blocked, several);
    if (!several) return choice;
  }
  const bool all =
      peers || !blocked.empty() || attempt.advice != nullptr || !attempt.avoided.empty();
  if (all) return decideAmongAll(attempt, blocked);
  return selection_ == nullptr ? selectAndSpread(attempt) : selectFromIndex(attempt);
}

FilterResult ProfileRunner::checkNow(const Attempt& attempt, NodeIndex node) {
  peers_.prepareFilters(attempt, shapes_.at(attempt.shape));
  return peers_.combined(check(attempt.shape, node), node, evaluations_.filters);
}

}  // namespace stowage::scheduling
