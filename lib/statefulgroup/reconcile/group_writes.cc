#include "statefulgroup/reconcile/group_writes.h"

#include <utility>

#include "statefulgroup/json_value.h"

namespace stowage::statefulgroup {

std::optional<Identity> identityOf(std::string_view body) {
  const auto object = parseJson(body);
  const Json* meta = object ? memberOf(*object, "metadata") : nullptr;
  if (meta == nullptr || !meta->is_object()) return std::nullopt;
  return Identity{textOf(*meta, "uid"), textOf(*meta, "resourceVersion")};
}

GroupWrites::GroupWrites(std::string group, std::string ns, ObjectApi& api,
                         CacheExpectations& expectations, base::Clock& clock,
                         OperatorMetrics& metrics)
    : group_(std::move(group)),
      ns_(std::move(ns)),
      api_(api),
      expectations_(expectations),
      clock_(clock),
      metrics_(metrics),
      began_(clock.now()) {}

ObjectName GroupWrites::nameOf(Resource resource, const std::string& name) const {
  const bool cluster = resource == Resource::kNodes || resource == Resource::kVolumes ||
                       resource == Resource::kStorageClasses;
  return {resource, cluster ? std::string() : ns_, name};
}

Answer GroupWrites::written(const ObjectName& object, Answer answer) {
  if (!answer.ok()) return answer;
  ++count_;
  if (const auto identity = identityOf(answer.body))
    expectations_.wrote(group_, object, identity->uid, identity->resource_version, clock_.now());
  return answer;
}

Answer GroupWrites::removed(const ObjectName& object, const Preconditions& preconditions,
                            Answer answer) {
  if (answer.ok()) ++count_;
  // Without an answer the write may have succeeded: the caches or the live object will show it.
  if (answer.ok() || answer.outcome_unknown)
    expectations_.removed(group_, object, preconditions.uid, clock_.now());
  return answer;
}

Answer GroupWrites::create(Resource resource, const std::string& name, std::string_view json) {
  const ObjectName object = nameOf(resource, name);
  return written(object, api_.create(object, json, DryRun::kNo));
}

Answer GroupWrites::patch(Resource resource, const std::string& name,
                          const Preconditions& preconditions, std::string_view changes,
                          std::string_view subresource) {
  const ObjectName object = nameOf(resource, name);
  return written(object,
                 api_.patch(object, subresource, withPreconditions(preconditions, changes)));
}

std::string GroupWrites::withPreconditions(const Preconditions& preconditions,
                                           std::string_view changes) {
  Json body = Json::parse(changes);
  if (!preconditions.uid.empty()) body["metadata"]["uid"] = preconditions.uid.str();
  if (!preconditions.resource_version.empty())
    body["metadata"]["resourceVersion"] = preconditions.resource_version;
  return body.dump();
}

Answer GroupWrites::giveAway(Resource resource, const std::string& name,
                             const Preconditions& preconditions, std::string_view changes) {
  const ObjectName object = nameOf(resource, name);
  return removed(object, preconditions,
                 api_.patch(object, {}, withPreconditions(preconditions, changes)));
}

Answer GroupWrites::replace(Resource resource, const std::string& name,
                            std::string_view subresource, std::string_view json) {
  const ObjectName object = nameOf(resource, name);
  return written(object, api_.replace(object, subresource, json));
}

Answer GroupWrites::remove(Resource resource, const std::string& name,
                           const Preconditions& preconditions) {
  const ObjectName object = nameOf(resource, name);
  return removed(object, preconditions, api_.remove(object, preconditions));
}

Answer GroupWrites::evict(const std::string& pod, const Preconditions& preconditions) {
  const ObjectName object = nameOf(Resource::kPods, pod);
  return removed(object, preconditions, api_.evict(object, preconditions));
}

void GroupWrites::expectInCache(Resource resource, const std::string& name) {
  const ObjectName object = nameOf(resource, name);
  const Answer answer = readLive(object);
  if (!answer.ok()) return;
  if (const auto identity = identityOf(answer.body))
    expectations_.wrote(group_, object, identity->uid, identity->resource_version, clock_.now());
}

Answer GroupWrites::get(Resource resource, const std::string& name) {
  return readLive(nameOf(resource, name));
}

Answer GroupWrites::list(Resource resource, const std::string& next) {
  metrics_.readLive(resource);
  return api_.list(resource, ns_, next);
}

Answer GroupWrites::readLive(const ObjectName& object) {
  metrics_.readLive(object.resource);
  return api_.get(object);
}

}  // namespace stowage::statefulgroup
