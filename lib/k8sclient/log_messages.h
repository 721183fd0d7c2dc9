// The log messages about the connection to the API server. An interactive program that hides the
// rest of the log can recognise them by these constants.
#pragma once

namespace stowage::k8sclient {

inline constexpr const char* kLogServerWarning = "API server warns";
inline constexpr const char* kLogNoAnswer = "the API server does not answer";
inline constexpr const char* kLogCredentialsRefused =
    "the API server does not accept the credentials";
inline constexpr const char* kLogRefreshFailed =
    "credentials could not be refreshed, the old ones stay in use";

}  // namespace stowage::k8sclient
