// Tests that a process keeps running when its log output is not being read.
#include "base/log.h"

#include <gtest/gtest.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <sstream>
#include <string>
#include <vector>

#include "testing/process/child_process.h"

namespace stowage::base {
namespace {

// Runs `work` in a child process that logs into the pipe, so that the logging setup does not affect
// other tests. The child exits with the result of `work`.
template <typename Work>
pid_t logInto(const std::array<int, 2>& pipe, const Work& work) {
  const pid_t child = fork();
  if (child != 0) return child;
  dup2(pipe[1], STDERR_FILENO);
  setUpLogging(LogFormat::kJson, 0);
  // Avoid _exit(), in which ThreadSanitizer flushes standard error and would block on the full
  // pipe.
  syscall(SYS_exit_group, work());
  return child;
}

// If the container runtime hangs, it stops reading the log, and the pipe fills up.
TEST(Log, LoggingDoesNotBlockWhenTheReaderHangs) {
  std::array<int, 2> ends{};
  ASSERT_EQ(pipe(ends.data()), 0);
  const pid_t child = logInto(ends, [] {
    for (int i = 0; i < 20'000; ++i) log().info("a line", {{"text", std::string(100, 'x')}});
    const bool dropped = droppedLogLines() > 0;
    finishLogging(std::chrono::milliseconds(10));
    return dropped ? 0 : 1;
  });
  ASSERT_GT(child, 0);
  int status = -1;
  const bool ended = testing::waitFor([&] { return waitpid(child, &status, WNOHANG) == child; },
                                      std::chrono::seconds(60));
  if (!ended) kill(child, SIGKILL);
  ASSERT_TRUE(ended) << "it waits for somebody to read its log";
  EXPECT_EQ(status, 0);
  close(ends[0]);
  close(ends[1]);
}

std::string readAll(int descriptor) {
  std::string text;
  std::array<char, 4096> some{};
  while (const ssize_t count = read(descriptor, some.data(), some.size())) {
    if (count < 0) break;
    text.append(some.data(), static_cast<std::size_t>(count));
  }
  return text;
}

TEST(Log, TheOldestLinesAreDroppedAndCountedWhenTheBufferIsFull) {
  constexpr int kLines = 20'000;
  std::array<int, 2> ends{};
  std::array<int, 2> logged{};
  ASSERT_EQ(pipe(ends.data()), 0);
  ASSERT_EQ(pipe(logged.data()), 0);
  const pid_t child = logInto(ends, [&] {
    for (int i = 1; i <= kLines; ++i) log().info("line " + std::to_string(i));
    const std::uint64_t dropped = droppedLogLines();
    if (write(logged[1], &dropped, sizeof dropped) != sizeof dropped) return 1;
    finishLogging(std::chrono::seconds(30));
    return 0;
  });
  ASSERT_GT(child, 0);
  close(ends[1]);
  close(logged[1]);
  std::uint64_t dropped = 0;
  ASSERT_EQ(read(logged[0], &dropped, sizeof dropped), sizeof dropped);
  std::istringstream lines(readAll(ends[0]));
  waitpid(child, nullptr, 0);
  close(ends[0]);
  close(logged[0]);

  std::vector<int> numbers;
  for (std::string line; std::getline(lines, line);)
    numbers.push_back(std::stoi(line.substr(line.rfind(' '))));
  EXPECT_GT(dropped, 0U);
  ASSERT_EQ(numbers.size() + dropped, kLines);
  EXPECT_TRUE(std::is_sorted(numbers.begin(), numbers.end()));
  ASSERT_GE(numbers.size(), 4096U);
  EXPECT_EQ(numbers[numbers.size() - 4096], kLines - 4095) << "the newest 4,096 lines are kept";
}

TEST(Log, FinishLoggingWritesTheBufferedLines) {
  std::array<int, 2> ends{};
  ASSERT_EQ(pipe(ends.data()), 0);
  const pid_t child = logInto(ends, [] {
    for (int i = 0; i < 100; ++i) log().info("a line");
    log().info("the last");
    finishLogging(std::chrono::seconds(30));
    return 0;
  });
  ASSERT_GT(child, 0);
  close(ends[1]);
  const std::string text = readAll(ends[0]);
  waitpid(child, nullptr, 0);
  close(ends[0]);
  EXPECT_NE(text.find("the last"), std::string::npos) << text;
}

}  // namespace
}  // namespace stowage::base
