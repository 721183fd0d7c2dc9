// Compares rendered objects with the golden files in tests/golden/statefulgroup. With
// STOWAGE_UPDATE_GOLDEN=1 in the environment, a test writes the files instead. A difference in what
// a pod runs or requires is a bug, unless the revision's renderVersion has changed too.
#pragma once

#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <nlohmann/json.hpp>
#include <string>

#include "testing/paths/checkout.h"

namespace stowage::statefulgroup {

inline void expectGolden(const std::string& name, const std::string& json) {
  const std::string path =
      stowage::testing::sourcePath("tests/golden/statefulgroup/") + name + ".json";
  const std::string actual = nlohmann::json::parse(json).dump(2) + "\n";
  if (std::getenv("STOWAGE_UPDATE_GOLDEN") != nullptr) {
    std::ofstream(path) << actual;
    return;
  }
  std::ifstream file(path);
  const std::string expected{std::istreambuf_iterator<char>(file), {}};
  EXPECT_EQ(actual, expected) << "see " << path;
}

}  // namespace stowage::statefulgroup
