#include "base/log.h"

#include <spdlog/details/null_mutex.h>
#include <spdlog/sinks/base_sink.h>
#include <spdlog/sinks/stdout_sinks.h>
#include <spdlog/spdlog.h>

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <csignal>
#include <cstdio>
#include <deque>
#include <memory>
#include <thread>

#include "base/log_redirect.h"
#include "base/mutex.h"
#include "base/one_line.h"
#include "base/text.h"

namespace stowage::base {

namespace {

std::string_view levelName(LogLevel level) {
  switch (level) {
    case LogLevel::kError:
      return "error";
    case LogLevel::kWarn:
      return "warn";
    case LogLevel::kInfo:
      return "info";
    case LogLevel::kDebug:
      return "debug";
  }
  return "info";
}

spdlog::level::level_enum spdlogLevel(LogLevel level) {
  switch (level) {
    case LogLevel::kError:
      return spdlog::level::err;
    case LogLevel::kWarn:
      return spdlog::level::warn;
    case LogLevel::kInfo:
      return spdlog::level::info;
    case LogLevel::kDebug:
      return spdlog::level::debug;
  }
  return spdlog::level::info;
}

std::atomic<int> g_verbosity{0};

// Lines that may wait to be written. Beyond that, the oldest are dropped.
constexpr std::size_t kWaitingLines = 4096;

// Standard error behind a queue, so that no caller waits for the reader of the log. spdlog's own
// queue allocates all its lines at the start, which takes 1.6 MB. Never destroyed, as g_logger.
class QueuedStderr final : public spdlog::sinks::base_sink<spdlog::details::null_mutex> {
 public:
  // The writer takes no signal: those are waited for elsewhere.
  QueuedStderr() {
    sigset_t all;
    sigset_t before;
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    std::thread([this] { writeLines(); }).detach();
    pthread_sigmask(SIG_SETMASK, &before, nullptr);
  }

  // Waits until all lines so far are written or dropped.
  void finish(std::chrono::milliseconds limit) {
    MutexLock lock(queue_mutex_);
    const std::uint64_t last = queued_;
    written_.wait_for(lock, limit, [&]() REQUIRES(queue_mutex_) { return written_up_to_ >= last; });
  }
  [[nodiscard]] std::uint64_t dropped() const { return dropped_.load(std::memory_order_relaxed); }

 private:
  void sink_it_(const spdlog::details::log_msg& message) override {
    spdlog::memory_buf_t line;
    const MutexLock lock(queue_mutex_);  // also for the formatter, which caches the time
    formatter_->format(message, line);
    if (lines_.size() == kWaitingLines) {
      lines_.pop_front();
      dropped_.fetch_add(1, std::memory_order_relaxed);
    }
    lines_.emplace_back(line.data(), line.size());
    ++queued_;
    not_empty_.notify_one();
  }
  void flush_() override {}

  [[noreturn]] void writeLines() {
    MutexLock lock(queue_mutex_);
    while (true) {
      not_empty_.wait(lock, [&]() REQUIRES(queue_mutex_) { return !lines_.empty(); });
      const std::string line = std::move(lines_.front());
      lines_.pop_front();
      const std::uint64_t number = queued_ - lines_.size();
      lock.unlock();
      std::fwrite(line.data(), 1, line.size(), stderr);
      lock.lock();
      written_up_to_ = number;
      written_.notify_all();
    }
  }

  Mutex queue_mutex_;
  std::condition_variable_any not_empty_;
  std::condition_variable_any written_;
  std::deque<std::string> lines_ GUARDED_BY(queue_mutex_);
  std::uint64_t queued_ GUARDED_BY(queue_mutex_) = 0;  // lines are numbered from 1
  std::uint64_t written_up_to_ GUARDED_BY(queue_mutex_) = 0;
  std::atomic<std::uint64_t> dropped_{0};
};

class SpdlogLogger final : public Logger {
 public:
  enum class Writes { kAtOnce, kLater };
  SpdlogLogger(LogFormat format, Writes writes) : format_(format) {
    if (writes == Writes::kLater) {
      queue_ = std::make_shared<QueuedStderr>();
      logger_ = std::make_shared<spdlog::logger>("stowage", queue_);
    } else {
      logger_ = std::make_shared<spdlog::logger>("stowage",
                                                 std::make_shared<spdlog::sinks::stderr_sink_mt>());
    }
    logger_->set_level(spdlog::level::trace);
    // JSON lines carry their own time; text lines get spdlog's.
    logger_->set_pattern(format == LogFormat::kJson ? "%v" : "%Y-%m-%dT%H:%M:%S.%fZ %^%L%$ %v",
                         spdlog::pattern_time_type::utc);
  }

  [[nodiscard]] bool enabled(LogLevel level) const override {
    return level != LogLevel::kDebug || g_verbosity.load(std::memory_order_relaxed) > 0;
  }

  void write(LogLevel level, std::string_view message, LogFields fields) override {
    if (!enabled(level)) return;
    const std::string line =
        format_ == LogFormat::kJson
            ? renderLogJson(level, formatMicroTime(std::chrono::system_clock::now()), message,
                            fields)
            : renderLogText(message, fields);
    logger_->log(spdlogLevel(level), "{}", line);
  }

  void finish(std::chrono::milliseconds limit) {
    if (queue_) queue_->finish(limit);
  }
  [[nodiscard]] std::uint64_t dropped() const { return queue_ ? queue_->dropped() : 0; }

 private:
  const LogFormat format_;
  std::shared_ptr<QueuedStderr> queue_;  // null: lines are written at once
  std::shared_ptr<spdlog::logger> logger_;
};

// Set only in setUpLogging, before other threads. Never destroyed: its writer hangs while
// standard error is not read.
std::atomic<SpdlogLogger*> g_logger{nullptr};
std::atomic<Logger*> g_redirected{nullptr};

}  // namespace

void redirectLog(Logger& logger) { g_redirected.store(&logger, std::memory_order_release); }

Logger& log() {
  if (Logger* logger = g_redirected.load(std::memory_order_acquire)) return *logger;
  if (Logger* logger = g_logger.load(std::memory_order_acquire)) return *logger;
  static SpdlogLogger fallback(LogFormat::kText, SpdlogLogger::Writes::kAtOnce);
  return fallback;
}

void setUpLogging(LogFormat format, int verbosity) {
  setLogVerbosity(verbosity);
  static SpdlogLogger& installed = *new SpdlogLogger(format, SpdlogLogger::Writes::kLater);
  g_logger.store(&installed, std::memory_order_release);
}

void finishLogging(std::chrono::milliseconds limit) {
  if (SpdlogLogger* logger = g_logger.load(std::memory_order_acquire)) logger->finish(limit);
}

std::uint64_t droppedLogLines() {
  const SpdlogLogger* logger = g_logger.load(std::memory_order_acquire);
  return logger == nullptr ? 0 : logger->dropped();
}

void setLogVerbosity(int verbosity) { g_verbosity.store(verbosity, std::memory_order_relaxed); }
int logVerbosity() { return g_verbosity.load(std::memory_order_relaxed); }

std::string renderLogText(std::string_view message, LogFields fields) {
  std::string line = oneLine(message);
  for (const LogField& field : fields) {
    line.append(" ").append(field.key).append("=");
    if (field.quoted) {
      appendJsonString(line, field.value);
    } else {
      line.append(field.value);
    }
  }
  return line;
}

std::string renderLogJson(LogLevel level, std::string_view time, std::string_view message,
                          LogFields fields) {
  std::string line = R"({"ts":")";
  line.append(time).append(R"(","level":")").append(levelName(level)).append(R"(","msg":)");
  appendJsonString(line, message);
  for (const LogField& field : fields) {
    line.append(",");
    appendJsonString(line, field.key);
    line.append(":");
    if (field.quoted) {
      appendJsonString(line, field.value);
    } else {
      line.append(field.value);
    }
  }
  line.append("}");
  return line;
}

}  // namespace stowage::base
