// Runs a few tasks that may each time out, on one thread each, and waits for all of them. Tasks
// must not write to shared data.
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
