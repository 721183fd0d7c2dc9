// Tests DeviceValue, which rates the free part of a shared device by how well typical pods can use
// it. Demand is given as pairs of a request size and a number of pods.
#include "placement/packing/device_value.h"

#include <gtest/gtest.h>

namespace stowage::placement {
namespace {

double worth(const DeviceValue& value, std::int32_t free) {
  return static_cast<double>(value.of(free)) / DeviceValue::kWhole;
}

TEST(DeviceValue, ARemainderThatNoPodCanUseHasNoValue) {
  const DeviceValue value(1000, {{810, 100}, {470, 100}, {320, 100}, {1000, 50}});
  EXPECT_NEAR(worth(value, 190), 0, 1e-5);
  EXPECT_NEAR(worth(value, 810), 1, 1e-5) << "nobody can use the other 190";
  EXPECT_NEAR(worth(value, 470), 0.5, 1e-5) << "two fill a device";
  EXPECT_NEAR(worth(value, 320), 1 / 3.0, 1e-5);
  EXPECT_NEAR(worth(value, 1000), 1, 1e-5);
}

TEST(DeviceValue, ASmallRemainderHasValueOnlyIfManyPodsFitIt) {
  // Each large pod leaves 190 of a device's 1,000 shares free. There are too few small pods to fill
  // those gaps, so a gap has no value.
  const DeviceValue rare(1000, {{810, 100}, {190, 10}});
  EXPECT_NEAR(worth(rare, 190), 0, 1e-5);
  const DeviceValue frequent(1000, {{810, 10}, {190, 1000}});
  EXPECT_NEAR(worth(frequent, 190), 0.2, 1e-5);
}

TEST(DeviceValue, WithoutDemandTheValueIsProportionalToTheFreeShare) {
  EXPECT_NEAR(worth(DeviceValue(1000, {}), 250), 0.25, 1e-5);
  EXPECT_NEAR(worth(DeviceValue(1, {{1, 5}}), 1), 1, 1e-5);
  EXPECT_NEAR(worth(DeviceValue(1000, {{5000, 3}, {0, 2}}), 500), 0.5, 1e-5) << "no such shares";
}

TEST(DeviceValue, StaysBoundedAndMonotonicWithManyRequestSizes) {
  std::vector<DeviceValue::Demand> demand;
  for (std::int32_t shares = 1; shares <= 1000; ++shares) {
    demand.push_back({shares, static_cast<std::uint64_t>(1 + shares * 7919 % 97)});
  }
  const DeviceValue value(1000, demand);
  for (std::int32_t free = 1; free <= 1000; ++free) {
    EXPECT_GE(value.of(free), value.of(free - 1));
  }
  EXPECT_EQ(value.of(1000), DeviceValue::kWhole);
}

}  // namespace
}  // namespace stowage::placement
