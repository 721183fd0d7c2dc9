// Revision: everything that pods of a group are rendered from. The same revision and replica always
// give the same pod, so only a change by the user restarts pods, and no newer operator does. Kept
// in the cluster as ControllerRevisions. Pure; Revision is an immutable value that shares its
// content, cheap to copy, and safe to read from any thread.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/status.h"
#include "kubeapi/controller_revision.h"
#include "kubeapi/stowage/stateful_group.h"

namespace stowage::statefulgroup {

using base::Result;
using base::Symbol;

// The version of the rendering rules. The rules of a version never change. Rules that give other
// pods get a new version, and existing revisions keep theirs. Version 2 adds stowage-agent.
// Revisions without it have version 1, which older operators can read.
inline constexpr int kRenderVersion = 2;

// What decides how pods are rendered, as canonical JSON (canonical_template.h): the template,
// shardOverrides, the names of claim templates, rules of topology, restartTime, spec.agent, the
// preStop hook and the render version. Fields that take effect without a restart are not part of
// it: numbers of shards and replicas, sizes of volumes, Services, budgets, strategies.
// `agent_image` is pinned in the data if the pods need stowage-agent and the spec names no image.
std::string revisionData(const kubeapi::StatefulGroup& group, std::string_view agent_image = {});

// Ten characters that fit into names and labels, the same on every machine and for ever.
// `collisions`: how many names of this data were taken already.
std::string revisionHash(std::string_view data, int collisions);

struct RevisionContent;  // revision_content.h

class Revision {
 public:
  // The largest revision number that the operator writes.
  static constexpr std::int64_t kMaxNumber = std::int64_t{1} << 53;

  // Errors concern this object alone, which any user with the permission may have created.
  // kUnsupported: a newer operator wrote it; kInvalidArgument: the operator did not write it.
  static Result<Revision> parse(const kubeapi::ControllerRevision& object);
  static Result<Revision> fromData(std::string name, std::int64_t number, std::string_view data);

  [[nodiscard]] const std::string& name() const { return name_; }
  [[nodiscard]] std::int64_t number() const { return number_; }
  [[nodiscard]] int renderVersion() const;
  // Canonical; two revisions of equal data make equal pods.
  [[nodiscard]] const std::string& data() const;
  [[nodiscard]] bool hasAgentHooks() const;
  // The image of stowage-agent that the operator chose; empty: none.
  [[nodiscard]] const std::string& pinnedAgentImage() const;
  // Names of claim templates, sorted.
  [[nodiscard]] const std::vector<std::string>& claimNames() const;

  // The same under another name or number.
  [[nodiscard]] Revision renumbered(std::int64_t number) const;

  [[nodiscard]] const RevisionContent& content() const { return *content_; }

 private:
  Revision(std::string name, std::int64_t number, std::shared_ptr<const RevisionContent> content);

  std::string name_;
  std::int64_t number_;
  std::shared_ptr<const RevisionContent> content_;  // never null
};

}  // namespace stowage::statefulgroup
