#include "explain/gang_notes.h"

#include <fmt/format.h>

#include "explain/object_text.h"
#include "explain/sentences.h"
#include "scheduling/algorithm/gangs/gang_checks.h"
#include "scheduling/algorithm/nominated_pods.h"
#include "simulation/gangs.h"

namespace stowage::explain {

std::optional<HelpVerdict> whyNoAutoscalerForGang(const scheduling::GangFinding& gang) {
  if (!gang.complete)
    return HelpVerdict{false, "the gang waits for pods or objects, not for capacity"};
  if (gang.inspected.empty())
    return HelpVerdict{false, "it sees only the pods that exist, and ignores minResources"};
  const std::size_t needed = gang.min_count - std::min(gang.min_count, gang.placed);
  if (gang.fitting_anywhere <= gang.fitting) return std::nullopt;
  return HelpVerdict{false,
                     fmt::format("it ignores the topology key, and sees capacity for {} of the {} "
                                 "in other domains; give the pods a nodeSelector for one domain",
                                 std::min(gang.fitting_anywhere, needed), counted(needed, "pod"))};
}

void addGangNotes(const snapshot::ClusterObjects& objects, const kubeapi::Pod& pod,
                  Explanation& out) {
  for (std::string& note : scheduling::idleGangMarks(pod)) out.notes.push_back(std::move(note));
  const auto key = scheduling::gangKeyOf(pod);
  if (!key) return;
  scheduling::GangTable table;
  table.setObject(*key, simulation::podGroupOf(objects, *key));
  const scheduling::Gang* gang = table.find(*key);
  if (gang == nullptr) return;
  if (const std::string why = scheduling::whyPriorityIsIgnored(*gang, pod); !why.empty())
    out.notes.push_back(why + ".");
  for (const auto& [name, value] : gang->object->meta.annotations) {
    if (const auto intended = scheduling::intendedGangKey(name.view()); !intended.empty())
      out.notes.push_back(
          fmt::format("{} on its PodGroup has no effect; did you mean {}?", name.view(), intended));
  }
}

void explainReservationOrQuota(const kubeapi::Pod& pod, Explanation& out) {
  const kubeapi::Condition* last = kubeapi::findCondition(pod.status.conditions, "PodScheduled");
  if (last == nullptr || last->reason != "Unschedulable") return;
  const std::string_view message = last->message;
  const std::size_t held = message.find(scheduling::kRoomIsHeld);
  const std::size_t quota = out.gang ? message.find("ResourceQuota ") : std::string_view::npos;
  std::string why;
  if (held != std::string_view::npos) {
    const std::string_view rest = message.substr(held + scheduling::kRoomIsHeld.size());
    why = "its scheduler reserves capacity for gang " +
          std::string(rest.substr(0, rest.find('.', rest.find(", "))));
  } else if (quota != std::string_view::npos) {
    why = message.substr(quota);
    out.quota = HelpVerdict{true, "a larger one lets the gang's other pods be created"};
  } else {
    return;
  }
  std::erase_if(out.notes, [&](const std::string& note) { return note.ends_with(message); });
  if (out.outcome == Outcome::kFits) {
    out.notes.insert(out.notes.begin(), fmt::format("Otherwise: {}.", out.sentence));
    out.outcome = Outcome::kFitsNowhere;
    out.node = {};
    out.ranking.clear();
    out.sentence = fmt::format("{} waits: {}", podName(pod), why);
  } else {
    out.notes.push_back(fmt::format("When it was last tried: {}.", why));
  }
  if (held != std::string_view::npos)
    out.notes.emplace_back(
        "The reservation ends when the gang has its pods, or after gangs.holdTimeout. Pods of a "
        "higher priority can use the reserved capacity.");
}

}  // namespace stowage::explain
