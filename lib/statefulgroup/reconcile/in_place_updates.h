// InPlaceUpdates: how each outdated pod gets its revision. A pod is changed in place if the API
// server allows the change, and admission would make the same of a new pod. Belongs to one
// reconcile; not thread safe.
#pragma once

#include <optional>
#include <string>

#include "statefulgroup/plan/member.h"
#include "statefulgroup/reconcile/group_context.h"
#include "statefulgroup/render/in_place.h"
#include "statefulgroup/revision_history.h"

namespace stowage::statefulgroup {

class InPlaceUpdates {
 public:
  // Both outlive it.
  InPlaceUpdates(const GroupContext& context, const RevisionHistory& history)
      : context_(context), history_(history) {}

  InPlace wayOf(const Member& member);
  // Why a dry run has failed, so that no member may be updated now; empty: none has.
  [[nodiscard]] const std::string& failure() const { return failure_; }

 private:
  bool isAdmittedAlike(const Member& member, const PodInputs& from, const Revision& to,
                       const InPlaceChange& change);
  std::optional<AdmissionVerdict> tryPods(const PodInputs& from, const Revision& to);

  const GroupContext& context_;
  const RevisionHistory& history_;
  std::string failure_;
};

}  // namespace stowage::statefulgroup
