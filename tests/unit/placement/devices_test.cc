#include "placement/devices.h"

#include <gtest/gtest.h>

#include <vector>

namespace stowage::placement {
namespace {

constexpr ResourceId kGpu = kFirstScalar;

std::vector<std::int32_t> freeOn(const Devices& devices) {
  const auto free = devices.free(0);
  return {free.begin(), free.end()};
}

TEST(Devices, AShareMustFitOnASingleDevice) {
  Devices devices(kGpu, 1000);
  devices.setCount(0, 2);
  devices.take(0, 500, 0);
  devices.take(0, 500, 1);
  EXPECT_FALSE(devices.fits(0, 600)) << "1,000 are free, on two devices";
  EXPECT_TRUE(devices.fits(0, 500));
  EXPECT_FALSE(devices.fits(0, 1000));
  EXPECT_TRUE(devices.fits(0, 0));
  EXPECT_FALSE(devices.fits(7, 500)) << "a node without devices";
}

TEST(Devices, AShareUsesTheFullestDeviceThatFitsUnlessADeviceIsGiven) {
  Devices devices(kGpu, 1000);
  devices.setCount(0, 3);
  EXPECT_EQ(devices.take(0, 300, 1), DeviceSet{2});
  EXPECT_EQ(devices.take(0, 600), DeviceSet{2});
  EXPECT_EQ(devices.take(0, 200), DeviceSet{1});
  EXPECT_EQ(freeOn(devices), (std::vector<std::int32_t>{800, 100, 1000}));
}

TEST(Devices, WholeDeviceRequestsTakeUnsharedDevicesAndReleaseThem) {
  Devices devices(kGpu, 1000);
  devices.setCount(0, 3);
  const DeviceSet share = devices.take(0, 400, 1);
  const DeviceSet whole = devices.take(0, 2000);
  EXPECT_EQ(whole, DeviceSet{5});
  EXPECT_FALSE(devices.fits(0, 1000));
  devices.giveBack(0, 400, share);
  devices.giveBack(0, 2000, whole);
  EXPECT_EQ(freeOn(devices), (std::vector<std::int32_t>{1000, 1000, 1000}));
}

}  // namespace
}  // namespace stowage::placement
