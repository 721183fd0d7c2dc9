#include "cmd/kubectl-stowage/terminal_log.h"

#include "base/text.h"
#include "cmd/kubectl-stowage/session.h"
#include "k8sclient/log_messages.h"

namespace stowage::kubectl {

void TerminalLog::write(base::LogLevel level, std::string_view message, base::LogFields fields) {
  // Print only these warnings. A request can succeed despite them, so the user might otherwise
  // never see them.
  const bool matters =
      message == k8sclient::kLogServerWarning || message == k8sclient::kLogNoAnswer ||
      message == k8sclient::kLogCredentialsRefused || message == k8sclient::kLogRefreshFailed;
  if (!enabled(level) || !matters) return;
  std::string text = "warning: " + std::string(message);
  for (const base::LogField& field : fields) {
    if (field.key == "text") text += ": " + base::jsonString(field.value);
    if (field.key == "error" || field.key == "advice") text += "; " + field.value;
  }
  Session::complain(text, 0);
}

}  // namespace stowage::kubectl
