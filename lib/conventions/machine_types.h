// What Stowage knows about the common machine types of AWS, Google Cloud and Azure. Plain values
// and pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace stowage::conventions {

enum class Cloud : std::uint8_t { kAws, kGoogle, kAzure };
// Returns the cloud whose names look like this one, which is in lower case.
std::optional<Cloud> cloudOfType(std::string_view name);
// Says where the built-in prices apply, such as "AWS us-east-1".
const char* priceRegionOf(Cloud cloud);

struct MachineType {
  enum Trait : std::uint16_t {
    kArm = 1U << 0U,
    kSharesCores = 1U << 1U,  // it is burstable, or otherwise cannot use its cores all the time
    kLocalDisk = 1U << 2U,
    kCommon = 1U << 3U,       // it is current and widely offered, so it may replace other families
    kOutdated = 1U << 4U,     // it replaces no other series, even in the user's price list
    kSpecialized = 1U << 5U,  // it is chosen for its network or disks, which other families lack
    // The disks that it can attach. All types of AWS take the same ones.
    kStandardPd = 1U << 6U,
    kSsdPd = 1U << 7U,
    kHyperdisk = 1U << 8U,
    kPremiumSsd = 1U << 9U,
    kAnyPd = kStandardPd | kSsdPd,
  };

  std::string name;  // as the cloud spells it
  Cloud cloud;
  // The series of a family, such as c5, m5 and r5, differ mainly in their memory for each core.
  std::string_view family;
  int generation;  // within a cloud, a higher one has faster cores
  double cpu;
  double memory_gib;
  double price;     // in US dollars for an hour, after the discount
  double discount;  // the share that the cloud takes off if the machine runs all month
  unsigned traits;
  int eks_pods;  // the limit that its network interfaces set; 0 on other clouds

  [[nodiscard]] bool has(Trait trait) const { return (traits & trait) != 0; }
  [[nodiscard]] bool takesDisksOf(const MachineType& other) const {
    return (other.traits & ~traits & (kAnyPd | kHyperdisk | kPremiumSsd)) == 0;
  }
};

// Ignores letter case. It also knows the custom types of Google Cloud.
std::optional<MachineType> findMachineType(std::string_view name);
// Lists the sizes that can be recommended, which have at most 32 vCPUs.
std::vector<MachineType> machineTypesOf(Cloud cloud);

}  // namespace stowage::conventions
