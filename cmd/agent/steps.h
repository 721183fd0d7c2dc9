// StepRunner executes one step of a hook, which is either a command or an HTTP request. It is
// thread safe. `children` and `clock` must outlive it.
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
  std::string text;     // The command's standard output, or the body of the HTTP response.
  int http_status = 0;  // This is 0 for a command.
};

class StepRunner {
 public:
  StepRunner(Children& children, base::Clock& clock) : children_(children), clock_(clock) {}

  // On failure, the error is a single line with the reason and the end of the step's output.
  base::Result<StepOutput> run(const Step& step, const Variables& variables,
                               base::SteadyTime deadline, const std::stop_token& stop);

 private:
  Children& children_;
  base::Clock& clock_;
};

// Parses the role from the output of the role hook. The term is 0 if the output contains no term.
base::Result<kubeapi::hooks::Role> roleIn(const StepOutput& output, const Hook& hook,
                                          const Variables& variables);

}  // namespace stowage::agent
