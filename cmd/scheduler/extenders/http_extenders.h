// HttpExtenders implements scheduling::ExtenderCaller. It calls the extenders from its own thread,
// for one request at a time. ask() is thread safe and never blocks. stop() or the destructor
// cancels the running call and ends the thread. `api` must outlive this object.
#pragma once

#include <condition_variable>
#include <functional>
#include <optional>
#include <stop_token>
#include <thread>

#include "base/clock.h"
#include "base/metric_sink.h"
#include "base/mutex.h"
#include "base/status.h"
#include "cmd/scheduler/extenders/extender_conversation.h"
#include "config/scheduler_config.h"
#include "k8sclient/rest/api_client.h"
#include "scheduling/extenders/extender_port.h"

namespace stowage::scheduler_cmd {

// Creates a client for each extender, in the order in which the extenders are called. If an
// extender's files cannot be read, the error names that extender.
base::Result<ExtenderClients> openExtenders(const config::SchedulerConfig& config,
                                            base::Clock& clock, base::MetricSink& metrics);

class HttpExtenders final : public scheduling::ExtenderCaller {
 public:
  // Called on this object's thread, once for each accepted question, but never after stop().
  using Done = std::function<void(const scheduling::ExtenderAnswer&)>;
  HttpExtenders(ExtenderClients clients, k8sclient::ApiClient& api, Done done)
      : api_(api), done_(std::move(done)), clients_(std::move(clients)) {}
  ~HttpExtenders() override { stop(); }

  // Starts the thread. Further calls do nothing.
  void start();
  void stop();
  bool ask(const scheduling::ExtenderQuestion& question) override;
  // Replaces the extenders, starting with the next question.
  void setClients(ExtenderClients clients);

 private:
  void run(const std::stop_token& stop);
  scheduling::ExtenderAnswer answerTo(const scheduling::ExtenderQuestion& question,
                                      const ExtenderClients& clients, const std::stop_token& stop);

  k8sclient::ApiClient& api_;
  const Done done_;
  base::Mutex mutex_;
  std::condition_variable_any asked_;
  ExtenderClients clients_ GUARDED_BY(mutex_);
  struct Waiting {
    scheduling::ExtenderQuestion question;
    ExtenderClients clients;  // The extenders at the time of the question.
  };
  std::optional<Waiting> waiting_ GUARDED_BY(mutex_);
  bool busy_ GUARDED_BY(mutex_) = false;
  std::jthread thread_;
};

}  // namespace stowage::scheduler_cmd
