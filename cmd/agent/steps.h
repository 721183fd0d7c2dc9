// StepRunner: runs the command or sends the request of a hook, and reads roles from the result.
// Thread safety: any thread. Ownership: children and clock outlive it.
#pragma once

#include <stop_token>
#include <string>

#include "base/clock.h"
#include "base/status.h"
#include "cmd/agent/children.h"
#include "cmd/agent/settings.h"
#include "cmd/agent/variables.h"
#include "kubeapi/stowage/hooks.h"

namespace stowage::agent {

struct StepOutput {
  std::string text;     // standard output, or the body of the response
  int http_status = 0;  // 0 for a command
};

class StepRunner {
 public:
  StepRunner(Children& children, base::Clock& clock) : children_(children), clock_(clock) {}

  // An error says why the step failed, with the end of its output, on one line.
  base::Result<StepOutput> run(const Step& step, const Variables& variables,
                               base::SteadyTime deadline, const std::stop_token& stop);

 private:
  Children& children_;
  base::Clock& clock_;
};

// The role that `hook` has reported; its term is 0 if the output has none.
base::Result<kubeapi::hooks::Role> roleIn(const StepOutput& output, const Hook& hook,
                                          const Variables& variables);

}  // namespace stowage::agent
