#include "program/common_options.h"

#include "base/version.h"

namespace stowage::program {

namespace {

// Rejects the Lease names of other components. With a shared Lease, one of the two programs could
// not run.
CLI::Validator ownLease() {
  return {[](const std::string& text) {
            return text == "kube-scheduler" || text == "kube-controller-manager"
                       ? text + " is the Lease of " + text + "; leave the flag out or name your own"
                       : std::string();
          },
          ""};
}

void addServingFlags(CLI::App& app, CommonOptions& options) {
  app.add_option("--bind-address", options.bind_address,
                 "address of the HTTPS port; 0.0.0.0 or ::, all addresses, of IPv4 and IPv6")
      ->capture_default_str();
  app.add_option("--secure-port", options.secure_port,
                 "port of /livez, /readyz, /healthz and, with a token, /metrics, /metrics/slis, "
                 "/configz, /statusz, /flagz and what is below /debug; 0 serves nothing")
      ->check(wholeNumber(0, 65535))
      ->capture_default_str();
  app.add_option("--tls-cert-file", options.tls_cert_file,
                 "serving certificate (default: self-signed, in memory)")
      ->type_name("FILE");
  app.add_option("--tls-private-key-file", options.tls_key_file, "key of --tls-cert-file")
      ->type_name("FILE");
  // The names that Kubernetes' servers have for them (component-base cli/flag/ciphersuites_flag.go,
  // v0.36.3).
  app.add_option("--tls-min-version", options.tls_min_version, "minimum TLS version")
      ->check(CLI::IsMember({"VersionTLS12", "VersionTLS13"}))
      ->capture_default_str();
}

std::map<std::string, std::string> flagValues(const CLI::App& app) {
  std::map<std::string, std::string> values;
  for (const CLI::Option* option : app.get_options()) {
    // --help and --version are not settings.
    if (option == app.get_help_ptr() || option == app.get_version_ptr()) continue;
    // A flag that is on or off is off until it is typed.
    const bool on_or_off = option->get_items_expected_min() == 0;
    std::string value = option->get_default_str();
    if (value.empty() && on_or_off) value = "false";
    if (!option->empty()) value = option->as<std::string>();
    values[option->get_lnames().front()] = value;
  }
  return values;
}

}  // namespace

void addCommonFlags(CLI::App& app, CommonOptions& options, const std::string& lease) {
  app.add_option("--kubeconfig", options.kubeconfig, "kubeconfig to use; must exist when given")
      ->type_name("FILE");
  app.add_flag_function(
         "--leader-elect", [&options](std::int64_t count) { options.leader_elect = count > 0; },
         "elect a leader with a Lease, so that several replicas can run (default true; "
         "--leader-elect=false turns it off)")
      ->default_str("true")
      ->check(trueOrFalse());
  addOptional(app, "--leader-elect-resource-name", options.lease_name,
              "name of the Lease (default " + lease + ")")
      ->check(objectName())
      ->check(ownLease());
  addOptional(app, "--leader-elect-resource-namespace", options.lease_namespace,
              "namespace of the Lease (default: the pod's own, else kube-system)")
      ->check(namespaceName());
  addServingFlags(app, options);
  app.add_option("--logging-format", options.logging_format, "text or json")
      ->check(CLI::IsMember({"text", "json"}))
      ->capture_default_str();
  app.add_option("-v,--v", options.verbosity,
                 "log verbosity: 0 info, 1 and more debug; PUT /debug/flags/v changes it later")
      ->check(wholeNumber(0, kMaxVerbosity))
      ->capture_default_str();
}

std::optional<EarlyExit> parseCommandLine(CLI::App& app, CommonOptions& options,
                                          const std::string& program, int argc,
                                          const char* const* argv) {
  if (auto early = parse(app, program, base::versionLine(program), "flag", argc, argv))
    return early;
  if (options.tls_cert_file.empty() != options.tls_key_file.empty()) {
    return wrongCommandLine(
        program, "--tls-cert-file and --tls-private-key-file go together: give both or none");
  }
  options.flags = flagValues(app);
  return std::nullopt;
}

}  // namespace stowage::program
