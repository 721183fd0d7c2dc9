#include "conventions/machine_types.h"

#include <algorithm>
#include <map>
#include <utility>

#include "base/parse_number.h"
#include "base/text.h"
#include "conventions/instance_types.h"
#include "conventions/machine_table.h"

namespace stowage::conventions {
namespace {

// Returns 0 unless the whole text is a plausible number of vCPUs or MiB.
int sizeNumberOf(std::string_view text) {
  constexpr int kMaxNumber = 1 << 24;
  const int number = base::parseNumber<int>(text).value_or(0);
  return number > 0 && number < kMaxNumber ? number : 0;
}

int cpuOfAwsSize(std::string_view size) {
  if (size == "medium") return 1;
  if (size == "large") return 2;
  if (size == "xlarge") return 4;
  return size.ends_with("xlarge") ? 4 * sizeNumberOf(size.substr(0, size.find('x'))) : 0;
}

std::string awsSizeOf(int cpu) {
  if (cpu <= 2) return cpu == 1 ? "medium" : "large";
  return cpu == 4 ? "xlarge" : std::to_string(cpu / 4) + "xlarge";
}

// Returns the name of the series as the table has it, and the number of vCPUs.
std::pair<std::string, int> splitTypeName(const std::string& name, Cloud cloud) {
  if (cloud == Cloud::kAzure) {
    std::string series = seriesOf(name);
    const std::size_t at = std::min(series.find('*'), name.size());
    const int cpu = sizeNumberOf(name.substr(at, name.size() + 1 - series.size()));
    return {std::move(series), cpu};
  }
  const std::size_t at = name.find_last_of(".-") + 1;
  return {name.substr(0, at) + "*",
          cloud == Cloud::kAws ? cpuOfAwsSize(name.substr(at)) : sizeNumberOf(name.substr(at))};
}

template <typename Row, std::size_t kRows>
const Row* findMachineRow(const std::array<Row, kRows>& rows, const std::string& name) {
  // Each type of row has only one table.
  static const auto by_name = [&] {
    std::map<std::string, const Row*> index;
    for (const Row& row : rows) index[base::lowerCase(row.name)] = &row;
    return index;
  }();
  const auto found = by_name.find(name);
  return found == by_name.end() ? nullptr : found->second;
}

// The eighth generation with Intel or AMD processors has more addresses on each network interface.
// Source: aws/karpenter-provider-aws, zz_generated.vpclimits.go.
int eksPodLimitOf(std::string_view family, int cpu) {
  const auto usual = static_cast<int>(usualEksPodLimit(cpu));
  if (cpu < 2 || (family != "m8i" && family != "m8a")) return usual;
  if (cpu == 2) return 59;
  if (family == "m8i") return std::max(usual, 118);
  return cpu == 4 ? 78 : std::max(usual, 158);
}

MachineType typeOfRow(const machine_table::Series& series, Cloud cloud, int cpu) {
  std::string name(series.name);
  name.replace(name.find('*'), 1, cloud == Cloud::kAws ? awsSizeOf(cpu) : std::to_string(cpu));
  return {.name = std::move(name),
          .cloud = cloud,
          .family = series.family,
          .generation = series.generation,
          .cpu = static_cast<double>(cpu),
          .memory_gib = cpu * series.gib_per_cpu,
          .price = cpu * series.price_per_cpu * (1 - series.discount),
          .discount = series.discount,
          .traits = series.traits,
          .eks_pods = cloud == Cloud::kAws ? eksPodLimitOf(series.family, cpu) : 0};
}

MachineType typeOfRow(const machine_table::Size& size, Cloud cloud) {
  return {.name = std::string(size.name),
          .cloud = cloud,
          .family = size.family,
          .generation = size.generation,
          .cpu = size.cpu,
          .memory_gib = size.memory_gib,
          .price = size.price,
          .discount = 0,
          .traits = size.traits,
          .eks_pods = size.eks_pods};
}

// Reads n2-custom-CPU-MIB. Without a series, the type is an N1. Google prices vCPUs and memory
// separately, so two predefined types give the price of a GiB.
std::optional<MachineType> findCustomType(const std::string& name) {
  constexpr std::string_view kCustom = "custom-";
  constexpr double kSurcharge = 1.05;
  const std::size_t at = name.find(kCustom);
  const std::string series = at == 0 ? "n1-" : name.substr(0, at);
  const auto* standard = findMachineRow(machine_table::kSeries, series + "standard-*");
  const auto* highmem = findMachineRow(machine_table::kSeries, series + "highmem-*");
  const std::string size = name.substr(at + kCustom.size());
  const std::size_t dash = size.find('-');
  if (standard == nullptr || highmem == nullptr || dash == std::string::npos) return std::nullopt;
  const int cpu = sizeNumberOf(size.substr(0, dash));
  const double gib = sizeNumberOf(size.substr(dash + 1)) / 1024.0;
  if (cpu == 0 || gib == 0) return std::nullopt;
  MachineType type = typeOfRow(*standard, Cloud::kGoogle, cpu);
  const MachineType larger = typeOfRow(*highmem, Cloud::kGoogle, cpu);
  const double price_of_gib = (larger.price - type.price) / (larger.memory_gib - type.memory_gib);
  type.price = kSurcharge * (type.price + price_of_gib * (gib - type.memory_gib));
  type.memory_gib = gib;
  type.name = name;
  return type;
}

}  // namespace

std::optional<Cloud> cloudOfType(std::string_view name) {
  constexpr std::array kGoogleWords = {"-standard-", "-highcpu-",  "-highmem-",
                                       "-megamem-",  "-ultramem-", "custom-"};
  if (name.starts_with("standard_")) return Cloud::kAzure;
  if (std::ranges::count(name, '.') == 1) return Cloud::kAws;
  const auto is_in_name = [&](const char* word) {
    return name.find(word) != std::string_view::npos;
  };
  if (name.starts_with("e2-") || std::ranges::any_of(kGoogleWords, is_in_name))
    return Cloud::kGoogle;
  return std::nullopt;
}

const char* priceRegionOf(Cloud cloud) {
  if (cloud == Cloud::kAws) return "AWS us-east-1";
  return cloud == Cloud::kGoogle ? "Google Cloud us-central1" : "Azure eastus";
}

std::optional<MachineType> findMachineType(std::string_view name) {
  const std::string lower = base::lowerCase(name);
  const std::optional<Cloud> cloud = cloudOfType(lower);
  if (!cloud) return std::nullopt;
  if (const auto* size = findMachineRow(machine_table::kSizes, lower))
    return typeOfRow(*size, *cloud);
  if (lower.find("custom-") != std::string::npos) return findCustomType(lower);
  const auto [series_name, cpu] = splitTypeName(lower, *cloud);
  const auto* series = findMachineRow(machine_table::kSeries, series_name);
  if (series == nullptr || cpu == 0) return std::nullopt;
  return typeOfRow(*series, *cloud, cpu);
}

std::vector<MachineType> machineTypesOf(Cloud cloud) {
  std::vector<MachineType> types;
  for (const machine_table::Size& size : machine_table::kSizes) {
    if (cloudOfType(base::lowerCase(size.name)) == cloud) types.push_back(typeOfRow(size, cloud));
  }
  for (const machine_table::Series& series : machine_table::kSeries) {
    if (cloudOfType(base::lowerCase(series.name)) != cloud) continue;
    for (int cpu = series.min_cpu; cpu <= series.max_cpu; cpu *= 2) {
      MachineType type = typeOfRow(series, cloud, cpu);
      if (findMachineRow(machine_table::kSizes, base::lowerCase(type.name)) == nullptr)
        types.push_back(std::move(type));
    }
  }
  return types;
}

}  // namespace stowage::conventions
