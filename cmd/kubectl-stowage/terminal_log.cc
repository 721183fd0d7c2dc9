#include "cmd/kubectl-stowage/terminal_log.h"

#include "base/text.h"
#include "cmd/kubectl-stowage/session.h"

namespace stowage::kubectl {

void TerminalLog::write(base::LogLevel level, std::string_view message, base::LogFields fields) {
  // Of k8sclient. A watch goes on after them, so no error of a verb would tell.
  const bool matters = message == "API server warns" || message.starts_with("the API server ") ||
                       message.starts_with("credentials ") ||
                       message.starts_with("object cannot be decoded");
  if (!enabled(level) || !matters) return;
  std::string text = "warning: " + std::string(message);
  for (const base::LogField& field : fields) {
    if (field.key == "text") text += ": " + base::jsonString(field.value);
    if (field.key == "error" || field.key == "advice") text += "; " + field.value;
  }
  Session::complain(text, 0);
}

}  // namespace stowage::kubectl
