#include "statefulgroup/plan/hook_record.h"

#include "base/text.h"
#include "statefulgroup/json_value.h"
#include "statefulgroup/labels.h"
#include "statefulgroup/render/agent_renderer.h"

namespace stowage::statefulgroup {

namespace {

std::optional<Json> jsonAnnotationOf(const kubeapi::MemberPod& pod, std::string_view key) {
  const Symbol* annotation = pod.meta.annotations.find(key);
  return annotation == nullptr ? std::nullopt : parseJson(annotation->view());
}

}  // namespace

std::string encodeHookRecord(const HookRecord& record, const kubeapi::MemberPod& pod) {
  Json object = {{"hook", text(record.verb)},
                 {"subject", record.subject},
                 {"id", record.id},
                 {"start", base::formatTime(record.start)},
                 {"podUID", pod.meta.uid.view()}};
  if (record.blocks_switchover) object["blocksSwitchover"] = true;
  return toText(object);
}

std::optional<HookRecord> hookRecordOf(const kubeapi::MemberPod& pod) {
  const auto object = jsonAnnotationOf(pod, kLastHookAnnotation);
  if (!object || textOf(*object, "podUID") != pod.meta.uid.view()) return std::nullopt;
  const auto start = base::parseTime(textOf(*object, "start"));
  const std::string subject = textOf(*object, "subject");
  const std::string id = textOf(*object, "id");
  if (!start || subject.empty() || id.empty()) return std::nullopt;
  for (const HookVerb verb : {HookVerb::kJoin, HookVerb::kLeave, HookVerb::kRemoveShard}) {
    if (textOf(*object, "hook") == text(verb))
      return HookRecord{verb, subject, id, *start,
                        memberOf(*object, "blocksSwitchover") != nullptr};
  }
  return std::nullopt;
}

base::Duration hookTimeoutOf(const kubeapi::MemberPod& pod, HookVerb verb) {
  constexpr std::int32_t kDefaultSeconds = 60;  // As in cmd/agent/settings.cc.
  const auto settings = jsonAnnotationOf(pod, kAgentAnnotation);
  const std::string_view name = verb == HookVerb::kRemoveShard ? "removeShard" : text(verb);
  const Json* hook = settings ? memberOf(*settings, name) : nullptr;
  const Json* seconds = hook != nullptr ? memberOf(*hook, "timeoutSeconds") : nullptr;
  const bool is_set = seconds != nullptr && seconds->is_number_integer();
  return std::chrono::seconds(is_set ? seconds->get<std::int32_t>() : kDefaultSeconds);
}

}  // namespace stowage::statefulgroup
