// The common machine series of AWS, Google Cloud and Azure. Only machine_types.cc reads this table.
//
// Prices are in US dollars for an hour of Linux on demand, before automatic discounts. They are
// those of June and July 2026 in us-east-1, us-central1 and eastus. docs/reference/prices.md names
// the sources.
#pragma once

#include <array>
#include <string_view>

#include "conventions/machine_types.h"

namespace stowage::conventions::machine_table {

using enum MachineType::Trait;

// The memory and the price of these types grow in proportion to their vCPUs.
struct Series {
  std::string_view name;  // "*" stands for the size
  std::string_view family;
  int generation;
  double gib_per_cpu;
  double price_per_cpu;
  // Every power of two in this range exists. Other sizes get a price, but are not recommended.
  int min_cpu;
  int max_cpu;
  unsigned traits;
  double discount = 0;
};

inline constexpr auto kSeries = std::to_array<Series>({
    // AWS
    {"c4.*", "m4", 4, 1.875, 0.05, 2, 32, kOutdated},
    {"m4.*", "m4", 4, 4, 0.05, 2, 16, kOutdated},
    {"r4.*", "m4", 4, 7.625, 0.0665, 2, 32, kOutdated},
    {"c5.*", "m5", 5, 2, 0.0425, 2, 16, 0},
    {"m5.*", "m5", 5, 4, 0.048, 2, 32, 0},
    {"r5.*", "m5", 5, 8, 0.063, 2, 32, 0},
    {"c5a.*", "m5a", 5, 2, 0.0385, 2, 32, 0},
    {"m5a.*", "m5a", 5, 4, 0.043, 2, 32, 0},
    {"r5a.*", "m5a", 5, 8, 0.0565, 2, 32, 0},
    {"c5d.*", "m5d", 5, 2, 0.048, 2, 16, kLocalDisk},
    {"m5d.*", "m5d", 5, 4, 0.0565, 2, 32, kLocalDisk},
    {"r5d.*", "m5d", 5, 8, 0.072, 2, 32, kLocalDisk},
    {"c5ad.*", "m5ad", 5, 2, 0.043, 2, 32, kLocalDisk},
    {"m5ad.*", "m5ad", 5, 4, 0.0515, 2, 32, kLocalDisk},
    {"r5ad.*", "m5ad", 5, 8, 0.0655, 2, 32, kLocalDisk},
    {"c5n.*", "m5n", 5, 2.625, 0.054, 2, 16, kSpecialized},
    {"m5n.*", "m5n", 5, 4, 0.0595, 2, 32, kSpecialized},
    {"r5n.*", "m5n", 5, 8, 0.0745, 2, 32, kSpecialized},
    {"c6a.*", "m6a", 6, 2, 0.03825, 2, 32, kCommon},
    {"m6a.*", "m6a", 6, 4, 0.0432, 2, 32, kCommon},
    {"r6a.*", "m6a", 6, 8, 0.0567, 2, 32, kCommon},
    {"c6i.*", "m6i", 6, 2, 0.0425, 2, 32, kCommon},
    {"m6i.*", "m6i", 6, 4, 0.048, 2, 32, kCommon},
    {"r6i.*", "m6i", 6, 8, 0.063, 2, 32, kCommon},
    {"c6id.*", "m6id", 6, 2, 0.0504, 2, 32, kLocalDisk | kCommon},
    {"m6id.*", "m6id", 6, 4, 0.05933, 2, 32, kLocalDisk | kCommon},
    {"r6id.*", "m6id", 6, 8, 0.0756, 2, 32, kLocalDisk | kCommon},
    {"c6in.*", "m6in", 6, 2, 0.0567, 2, 32, kSpecialized},
    {"m6in.*", "m6in", 6, 4, 0.06961, 2, 32, kSpecialized},
    {"r6in.*", "m6in", 6, 8, 0.08717, 2, 32, kSpecialized},
    {"c6g.*", "m6g", 6, 2, 0.034, 2, 32, kArm | kCommon},
    {"m6g.*", "m6g", 6, 4, 0.0385, 2, 32, kArm | kCommon},
    {"r6g.*", "m6g", 6, 8, 0.0504, 2, 32, kArm | kCommon},
    {"c6gd.*", "m6gd", 6, 2, 0.0384, 2, 32, kArm | kLocalDisk},
    {"m6gd.*", "m6gd", 6, 4, 0.0452, 2, 32, kArm | kLocalDisk},
    {"r6gd.*", "m6gd", 6, 8, 0.0576, 2, 32, kArm | kLocalDisk},
    {"c7a.*", "m7a", 7, 2, 0.05132, 2, 32, 0},
    {"m7a.*", "m7a", 7, 4, 0.05796, 2, 32, 0},
    {"r7a.*", "m7a", 7, 8, 0.07608, 2, 32, 0},
    {"c7i.*", "m7i", 7, 2, 0.04462, 2, 32, 0},
    {"m7i.*", "m7i", 7, 4, 0.0504, 2, 32, 0},
    {"r7i.*", "m7i", 7, 8, 0.06615, 2, 32, 0},
    {"c7i-flex.*", "m7i-flex", 7, 2, 0.0424, 2, 32, kSharesCores},
    {"m7i-flex.*", "m7i-flex", 7, 4, 0.04788, 2, 32, kSharesCores},
    {"c7g.*", "m7g", 7, 2, 0.03625, 2, 32, kArm},
    {"m7g.*", "m7g", 7, 4, 0.0408, 2, 32, kArm},
    {"r7g.*", "m7g", 7, 8, 0.05355, 2, 32, kArm},
    {"c7gd.*", "m7gd", 7, 2, 0.04535, 2, 32, kArm | kLocalDisk},
    {"m7gd.*", "m7gd", 7, 4, 0.0534, 2, 32, kArm | kLocalDisk},
    {"r7gd.*", "m7gd", 7, 8, 0.06805, 2, 32, kArm | kLocalDisk},
    {"c8a.*", "m8a", 8, 2, 0.05389, 2, 32, 0},
    {"m8a.*", "m8a", 8, 4, 0.06086, 2, 32, 0},
    {"r8a.*", "m8a", 8, 8, 0.07988, 2, 32, 0},
    {"c8i.*", "m8i", 8, 2, 0.04686, 2, 32, 0},
    {"m8i.*", "m8i", 8, 4, 0.05292, 2, 32, 0},
    {"r8i.*", "m8i", 8, 8, 0.06946, 2, 32, 0},
    {"c8g.*", "m8g", 8, 2, 0.03988, 2, 32, kArm},
    {"m8g.*", "m8g", 8, 4, 0.04488, 2, 32, kArm},
    {"r8g.*", "m8g", 8, 8, 0.05891, 2, 32, kArm},
    {"i3.*", "i3", 4, 7.625, 0.078, 2, 32, kLocalDisk | kSpecialized},
    {"i3en.*", "i3en", 5, 8, 0.113, 2, 8, kLocalDisk | kSpecialized},
    {"i4i.*", "i4i", 6, 8, 0.086, 2, 32, kLocalDisk | kSpecialized},
    // Google Cloud
    {"n1-highcpu-*", "n1", 1, 0.9, 0.03542, 2, 32, kAnyPd | kOutdated, 0.3},
    {"n1-standard-*", "n1", 1, 3.75, 0.0475, 2, 32, kAnyPd | kOutdated, 0.3},
    {"n1-highmem-*", "n1", 1, 6.5, 0.05915, 2, 32, kAnyPd | kOutdated, 0.3},
    {"e2-highcpu-*", "e2", 1, 1, 0.02474, 2, 32, kAnyPd | kCommon},
    {"e2-standard-*", "e2", 1, 4, 0.03351, 2, 32, kAnyPd | kCommon},
    {"e2-highmem-*", "e2", 1, 8, 0.0452, 2, 16, kAnyPd | kCommon},
    {"n2-highcpu-*", "n2", 2, 1, 0.03585, 2, 32, kAnyPd | kHyperdisk, 0.2},
    {"n2-standard-*", "n2", 2, 4, 0.04856, 2, 32, kAnyPd | kHyperdisk, 0.2},
    {"n2-highmem-*", "n2", 2, 8, 0.06551, 2, 32, kAnyPd | kHyperdisk, 0.2},
    {"n2d-highcpu-*", "n2d", 2, 1, 0.03119, 2, 32, kAnyPd | kCommon, 0.2},
    {"n2d-standard-*", "n2d", 2, 4, 0.04225, 2, 32, kAnyPd | kCommon, 0.2},
    {"n2d-highmem-*", "n2d", 2, 8, 0.05699, 2, 32, kAnyPd | kCommon, 0.2},
    {"t2d-standard-*", "t2d", 3, 4, 0.04225, 2, 32, kAnyPd},
    {"t2a-standard-*", "t2a", 3, 4, 0.0385, 2, 32, kArm | kAnyPd},
    {"c2-standard-*", "c2", 3, 4, 0.0522, 4, 16, kAnyPd, 0.2},
    {"c2d-highcpu-*", "c2d", 3, 2, 0.03748, 2, 32, kAnyPd},
    {"c2d-standard-*", "c2d", 3, 4, 0.0454, 2, 32, kAnyPd},
    {"c2d-highmem-*", "c2d", 3, 8, 0.06123, 2, 32, kAnyPd},
    {"c3-highcpu-*", "c3", 4, 2, 0.04253, 4, 8, kSsdPd | kHyperdisk},
    {"c3-standard-*", "c3", 4, 4, 0.0504, 4, 8, kSsdPd | kHyperdisk},
    {"c3-highmem-*", "c3", 4, 8, 0.06615, 4, 8, kSsdPd | kHyperdisk},
    {"c3d-highcpu-*", "c3d", 4, 2, 0.03748, 4, 16, kSsdPd | kHyperdisk},
    {"c3d-standard-*", "c3d", 4, 4, 0.0454, 4, 16, kSsdPd | kHyperdisk},
    {"c3d-highmem-*", "c3d", 4, 8, 0.06123, 4, 16, kSsdPd | kHyperdisk},
    {"n4-highcpu-*", "n4", 4, 2, 0.03827, 2, 32, kHyperdisk},
    {"n4-standard-*", "n4", 4, 4, 0.04535, 2, 32, kHyperdisk},
    {"n4-highmem-*", "n4", 4, 8, 0.05951, 2, 32, kHyperdisk},
    {"n4d-highcpu-*", "n4d", 4, 2, 0.03573, 2, 32, kHyperdisk},
    {"n4d-standard-*", "n4d", 4, 4, 0.04235, 2, 32, kHyperdisk},
    {"n4d-highmem-*", "n4d", 4, 8, 0.05559, 2, 32, kHyperdisk},
    {"c4-highcpu-*", "c4", 5, 2, 0.04253, 2, 32, kHyperdisk},
    {"c4-standard-*", "c4", 5, 3.75, 0.04942, 4, 32, kHyperdisk},
    {"c4-highmem-*", "c4", 5, 7.75, 0.06517, 4, 32, kHyperdisk},
    {"c4a-highcpu-*", "c4a", 5, 2, 0.03788, 2, 32, kArm | kHyperdisk},
    {"c4a-standard-*", "c4a", 5, 4, 0.0449, 2, 32, kArm | kHyperdisk},
    {"c4a-highmem-*", "c4a", 5, 8, 0.05894, 2, 32, kArm | kHyperdisk},
    {"c4d-highcpu-*", "c4d", 5, 1.875, 0.03974, 8, 32, kHyperdisk},
    {"c4d-standard-*", "c4d", 5, 3.875, 0.04725, 8, 32, kHyperdisk},
    {"c4d-highmem-*", "c4d", 5, 7.875, 0.06226, 8, 32, kHyperdisk},
    // Azure
    {"Standard_D*_v3", "D_v3", 3, 4, 0.048, 2, 32, kLocalDisk},
    {"Standard_E*_v3", "D_v3", 3, 8, 0.063, 2, 32, kLocalDisk},
    {"Standard_F*s_v2", "Ds_v3", 3, 2, 0.04225, 2, 32, kPremiumSsd | kLocalDisk},
    {"Standard_D*s_v3", "Ds_v3", 3, 4, 0.048, 2, 32, kPremiumSsd | kLocalDisk},
    {"Standard_E*s_v3", "Ds_v3", 3, 8, 0.063, 2, 32, kPremiumSsd | kLocalDisk},
    {"Standard_D*_v4", "D_v4", 4, 4, 0.048, 2, 32, 0},
    {"Standard_E*_v4", "D_v4", 4, 8, 0.063, 2, 32, 0},
    {"Standard_D*s_v4", "Ds_v4", 4, 4, 0.048, 2, 32, kPremiumSsd},
    {"Standard_E*s_v4", "Ds_v4", 4, 8, 0.063, 2, 32, kPremiumSsd},
    {"Standard_D*d_v4", "Dd_v4", 4, 4, 0.0565, 2, 32, kLocalDisk},
    {"Standard_E*d_v4", "Dd_v4", 4, 8, 0.072, 2, 32, kLocalDisk},
    {"Standard_D*ds_v4", "Dds_v4", 4, 4, 0.0565, 2, 32, kPremiumSsd | kLocalDisk},
    {"Standard_E*ds_v4", "Dds_v4", 4, 8, 0.072, 2, 32, kPremiumSsd | kLocalDisk},
    {"Standard_D*a_v4", "Da_v4", 4, 4, 0.048, 2, 32, kLocalDisk},
    {"Standard_E*a_v4", "Da_v4", 4, 8, 0.063, 2, 32, kLocalDisk},
    {"Standard_D*as_v4", "Das_v4", 4, 4, 0.048, 2, 32, kPremiumSsd | kLocalDisk},
    {"Standard_E*as_v4", "Das_v4", 4, 8, 0.063, 2, 32, kPremiumSsd | kLocalDisk},
    {"Standard_D*_v5", "D_v5", 5, 4, 0.048, 2, 32, 0},
    {"Standard_E*_v5", "D_v5", 5, 8, 0.063, 2, 32, 0},
    {"Standard_D*ls_v5", "Ds_v5", 5, 2, 0.0425, 2, 32, kPremiumSsd | kCommon},
    {"Standard_D*s_v5", "Ds_v5", 5, 4, 0.048, 2, 32, kPremiumSsd | kCommon},
    {"Standard_E*s_v5", "Ds_v5", 5, 8, 0.063, 2, 32, kPremiumSsd | kCommon},
    {"Standard_D*d_v5", "Dd_v5", 5, 4, 0.0565, 2, 32, kLocalDisk},
    {"Standard_E*d_v5", "Dd_v5", 5, 8, 0.072, 2, 32, kLocalDisk},
    {"Standard_D*lds_v5", "Dds_v5", 5, 2, 0.048, 2, 32, kPremiumSsd | kLocalDisk | kCommon},
    {"Standard_D*ds_v5", "Dds_v5", 5, 4, 0.0565, 2, 32, kPremiumSsd | kLocalDisk | kCommon},
    {"Standard_E*ds_v5", "Dds_v5", 5, 8, 0.072, 2, 32, kPremiumSsd | kLocalDisk | kCommon},
    {"Standard_D*as_v5", "Das_v5", 5, 4, 0.043, 2, 32, kPremiumSsd | kCommon},
    {"Standard_E*as_v5", "Das_v5", 5, 8, 0.0565, 2, 32, kPremiumSsd | kCommon},
    {"Standard_D*ads_v5", "Dads_v5", 5, 4, 0.0515, 2, 32, kPremiumSsd | kLocalDisk | kCommon},
    {"Standard_E*ads_v5", "Dads_v5", 5, 8, 0.0655, 2, 32, kPremiumSsd | kLocalDisk | kCommon},
    {"Standard_D*pls_v5", "Dps_v5", 5, 2, 0.034, 2, 32, kArm | kPremiumSsd},
    {"Standard_D*ps_v5", "Dps_v5", 5, 4, 0.0385, 2, 32, kArm | kPremiumSsd},
    {"Standard_E*ps_v5", "Dps_v5", 5, 8, 0.05038, 2, 16, kArm | kPremiumSsd},
    {"Standard_D*plds_v5", "Dpds_v5", 5, 2, 0.03837, 2, 32, kArm | kPremiumSsd | kLocalDisk},
    {"Standard_D*pds_v5", "Dpds_v5", 5, 4, 0.04519, 2, 32, kArm | kPremiumSsd | kLocalDisk},
    {"Standard_E*pds_v5", "Dpds_v5", 5, 8, 0.0575, 2, 16, kArm | kPremiumSsd | kLocalDisk},
    {"Standard_D*ls_v6", "Ds_v6", 6, 2, 0.04462, 2, 32, kPremiumSsd},
    {"Standard_D*s_v6", "Ds_v6", 6, 4, 0.05038, 2, 32, kPremiumSsd},
    {"Standard_E*s_v6", "Ds_v6", 6, 8, 0.066, 2, 32, kPremiumSsd},
    {"Standard_D*lds_v6", "Dds_v6", 6, 2, 0.055, 2, 32, kPremiumSsd | kLocalDisk},
    {"Standard_D*ds_v6", "Dds_v6", 6, 4, 0.06225, 2, 32, kPremiumSsd | kLocalDisk},
    {"Standard_E*ds_v6", "Dds_v6", 6, 8, 0.08175, 2, 32, kPremiumSsd | kLocalDisk},
    {"Standard_D*als_v6", "Das_v6", 6, 2, 0.04019, 2, 32, kPremiumSsd},
    {"Standard_D*as_v6", "Das_v6", 6, 4, 0.04537, 2, 32, kPremiumSsd},
    {"Standard_E*as_v6", "Das_v6", 6, 8, 0.0595, 2, 32, kPremiumSsd},
    {"Standard_D*alds_v6", "Dads_v6", 6, 2, 0.0475, 2, 32, kPremiumSsd | kLocalDisk},
    {"Standard_D*ads_v6", "Dads_v6", 6, 4, 0.057, 2, 32, kPremiumSsd | kLocalDisk},
    {"Standard_E*ads_v6", "Dads_v6", 6, 8, 0.0725, 2, 32, kPremiumSsd | kLocalDisk},
    {"Standard_D*pls_v6", "Dps_v6", 6, 2, 0.031, 2, 32, kArm | kPremiumSsd},
    {"Standard_D*ps_v6", "Dps_v6", 6, 4, 0.035, 2, 32, kArm | kPremiumSsd},
    {"Standard_E*ps_v6", "Dps_v6", 6, 8, 0.046, 2, 32, kArm | kPremiumSsd},
    {"Standard_D*plds_v6", "Dpds_v6", 6, 2, 0.039, 2, 32, kArm | kPremiumSsd | kLocalDisk},
    {"Standard_D*pds_v6", "Dpds_v6", 6, 4, 0.04587, 2, 32, kArm | kPremiumSsd | kLocalDisk},
    {"Standard_E*pds_v6", "Dpds_v6", 6, 8, 0.0585, 2, 32, kArm | kPremiumSsd | kLocalDisk},
    {"Standard_A*_v2", "A_v2", 2, 2, 0.04775, 2, 8, kLocalDisk | kOutdated},
    {"Standard_B*s_v2", "Bs_v2", 5, 4, 0.0416, 2, 32, kSharesCores | kPremiumSsd},
    {"Standard_B*as_v2", "Bas_v2", 5, 4, 0.0376, 2, 32, kSharesCores | kPremiumSsd},
    {"Standard_B*ms", "B", 3, 4, 0.0416, 2, 16, kSharesCores | kPremiumSsd | kLocalDisk},
});

// Types whose size, price or pod limit does not follow from a series.
struct Size {
  std::string_view name;
  std::string_view family;
  int generation;
  double cpu;
  double memory_gib;
  double price;
  unsigned traits;
  int eks_pods = 0;
};

inline constexpr auto kSizes = std::to_array<Size>({
    {"t2.micro", "t2", 4, 1, 1, 0.0116, kSharesCores | kOutdated, 4},
    {"t2.small", "t2", 4, 1, 2, 0.023, kSharesCores | kOutdated, 11},
    {"t2.medium", "t2", 4, 2, 4, 0.0464, kSharesCores | kOutdated, 17},
    {"t2.large", "t2", 4, 2, 8, 0.0928, kSharesCores | kOutdated, 35},
    {"t2.xlarge", "t2", 4, 4, 16, 0.1856, kSharesCores | kOutdated, 44},
    {"t2.2xlarge", "t2", 4, 8, 32, 0.3712, kSharesCores | kOutdated, 44},
    {"t3.micro", "t3", 5, 2, 1, 0.0104, kSharesCores | kCommon, 4},
    {"t3.small", "t3", 5, 2, 2, 0.0208, kSharesCores | kCommon, 11},
    {"t3.medium", "t3", 5, 2, 4, 0.0416, kSharesCores | kCommon, 17},
    {"t3.large", "t3", 5, 2, 8, 0.0832, kSharesCores | kCommon, 35},
    {"t3.xlarge", "t3", 5, 4, 16, 0.1664, kSharesCores | kCommon, 58},
    {"t3.2xlarge", "t3", 5, 8, 32, 0.3328, kSharesCores | kCommon, 58},
    {"t3a.micro", "t3a", 5, 2, 1, 0.0094, kSharesCores | kCommon, 4},
    {"t3a.small", "t3a", 5, 2, 2, 0.0188, kSharesCores | kCommon, 8},
    {"t3a.medium", "t3a", 5, 2, 4, 0.0376, kSharesCores | kCommon, 17},
    {"t3a.large", "t3a", 5, 2, 8, 0.0752, kSharesCores | kCommon, 35},
    {"t3a.xlarge", "t3a", 5, 4, 16, 0.1504, kSharesCores | kCommon, 58},
    {"t3a.2xlarge", "t3a", 5, 8, 32, 0.3008, kSharesCores | kCommon, 58},
    {"t4g.micro", "t4g", 6, 2, 1, 0.0084, kSharesCores | kArm, 4},
    {"t4g.small", "t4g", 6, 2, 2, 0.0168, kSharesCores | kArm, 11},
    {"t4g.medium", "t4g", 6, 2, 4, 0.0336, kSharesCores | kArm, 17},
    {"t4g.large", "t4g", 6, 2, 8, 0.0672, kSharesCores | kArm, 35},
    {"t4g.xlarge", "t4g", 6, 4, 16, 0.1344, kSharesCores | kArm, 58},
    {"t4g.2xlarge", "t4g", 6, 8, 32, 0.2688, kSharesCores | kArm, 58},
    {"m4.large", "m4", 4, 2, 8, 0.1, kOutdated, 20},
    {"e2-micro", "e2", 1, 2, 1, 0.00838, kSharesCores | kAnyPd},
    {"e2-small", "e2", 1, 2, 2, 0.01675, kSharesCores | kAnyPd},
    {"e2-medium", "e2", 1, 2, 4, 0.03351, kSharesCores | kAnyPd},
    {"Standard_B1ms", "B", 3, 1, 2, 0.0207, kSharesCores | kPremiumSsd | kLocalDisk},
    {"Standard_B2s", "B", 3, 2, 4, 0.0416, kSharesCores | kPremiumSsd | kLocalDisk},
    {"Standard_B2ls_v2", "Bs_v2", 5, 2, 4, 0.0416, kSharesCores | kPremiumSsd},
    {"Standard_B4ls_v2", "Bs_v2", 5, 4, 8, 0.147, kSharesCores | kPremiumSsd},
    {"Standard_B2als_v2", "Bas_v2", 5, 2, 4, 0.0376, kSharesCores | kPremiumSsd},
    {"Standard_B4als_v2", "Bas_v2", 5, 4, 8, 0.133, kSharesCores | kPremiumSsd},
    {"Standard_D2_v2", "D_v2", 2, 2, 7, 0.146, kLocalDisk | kOutdated},
    {"Standard_D3_v2", "D_v2", 2, 4, 14, 0.293, kLocalDisk | kOutdated},
    {"Standard_D4_v2", "D_v2", 2, 8, 28, 0.585, kLocalDisk | kOutdated},
    {"Standard_D5_v2", "D_v2", 2, 16, 56, 1.17, kLocalDisk | kOutdated},
    {"Standard_D11_v2", "D_v2", 2, 2, 14, 0.185, kLocalDisk | kOutdated},
    {"Standard_D12_v2", "D_v2", 2, 4, 28, 0.371, kLocalDisk | kOutdated},
    {"Standard_D13_v2", "D_v2", 2, 8, 56, 0.741, kLocalDisk | kOutdated},
    {"Standard_D14_v2", "D_v2", 2, 16, 112, 1.482, kLocalDisk | kOutdated},
    {"Standard_DS2_v2", "DS_v2", 2, 2, 7, 0.146, kPremiumSsd | kLocalDisk | kOutdated},
    {"Standard_DS3_v2", "DS_v2", 2, 4, 14, 0.293, kPremiumSsd | kLocalDisk | kOutdated},
    {"Standard_DS4_v2", "DS_v2", 2, 8, 28, 0.585, kPremiumSsd | kLocalDisk | kOutdated},
    {"Standard_DS5_v2", "DS_v2", 2, 16, 56, 1.17, kPremiumSsd | kLocalDisk | kOutdated},
    {"Standard_DS11_v2", "DS_v2", 2, 2, 14, 0.185, kPremiumSsd | kLocalDisk | kOutdated},
    {"Standard_DS12_v2", "DS_v2", 2, 4, 28, 0.371, kPremiumSsd | kLocalDisk | kOutdated},
    {"Standard_DS13_v2", "DS_v2", 2, 8, 56, 0.741, kPremiumSsd | kLocalDisk | kOutdated},
    {"Standard_DS14_v2", "DS_v2", 2, 16, 112, 1.482, kPremiumSsd | kLocalDisk | kOutdated},
});

}  // namespace stowage::conventions::machine_table
