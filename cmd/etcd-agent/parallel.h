// Runs `count` tasks in parallel, each on its own thread, and waits for all of them. It is meant
// for a few tasks that may block until a timeout. Tasks must not write to shared data.
#pragma once

#include <cstddef>
#include <thread>
#include <vector>

namespace stowage::etcd_agent {

template <typename Task>
void forEachAtOnce(std::size_t count, const Task& task) {
  std::vector<std::jthread> threads;
  threads.reserve(count);
  for (std::size_t i = 0; i < count; ++i) threads.emplace_back([&task, i] { task(i); });
}

}  // namespace stowage::etcd_agent
