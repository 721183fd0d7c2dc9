#include "testing/builders/devices.h"

#include <algorithm>

#include "testing/builders/pod_builder.h"

namespace stowage::testing {
namespace {

using kubeapi::Device;
using kubeapi::DeviceAttribute;
using kubeapi::Quantity;
using kubeapi::ResourceSlice;
using AttributeType = DeviceAttribute::Type;

struct MigProfile {
  std::string name;
  std::string in_device_name;
  const char* memory;
  int sevenths;  // The profile gets this many sevenths of the GPU's multiprocessors.
  int decoders;
  int media_engines;
  int memory_slices;
  std::vector<int> first_slices;
};

const std::vector<MigProfile>& a100Profiles() {
  static const std::vector<MigProfile> profiles = {
      {"1g.5gb", "1g5gb-19", "4864Mi", 1, 0, 0, 1, {0, 1, 2, 3, 4, 5, 6}},
      {"1g.5gb+me", "1g5gb-me-20", "4864Mi", 1, 1, 1, 1, {0, 1, 2, 3, 4, 5, 6}},
      {"1g.10gb", "1g10gb-15", "9984Mi", 1, 1, 0, 2, {0, 2, 4, 6}},
      {"2g.10gb", "2g10gb-14", "9984Mi", 2, 1, 0, 2, {0, 2, 4}},
      {"3g.20gb", "3g20gb-9", "20096Mi", 3, 2, 0, 4, {0, 4}},
      {"4g.20gb", "4g20gb-5", "20096Mi", 4, 2, 0, 4, {0}},
      {"7g.40gb", "7g40gb-0", "40320Mi", 7, 5, 1, 8, {0}}};
  return profiles;
}

std::string withNumber(const std::string& text, int number) {
  return text + std::to_string(number);
}

// Keeps the attributes sorted, as the decoder does.
void setAttribute(Device& device, const DeviceAttribute& attribute) {
  auto& all = device.attributes;
  std::erase_if(all, [&](const auto& each) { return each.name == attribute.name; });
  all.insert(std::ranges::lower_bound(all, attribute.name, {}, &DeviceAttribute::name), attribute);
}

void setAttribute(Device& device, const char* name, const std::string& text) {
  setAttribute(device, {name, AttributeType::kString, 0, text});
}

ResourceSlice emptySlice(const std::string& node, const char* driver) {
  ResourceSlice slice;
  slice.meta.name = node + "-" + driver;
  slice.driver = driver;
  slice.pool = slice.nodes.name = node;
  slice.pool_generation = slice.slice_count = 1;
  return slice;
}

void shareInSteps(Device& device, std::size_t capacity, const char* step) {
  device.allow_multiple_allocations = true;
  const Quantity& all = device.capacity[capacity].value;
  device.capacity[capacity].policy = std::make_shared<kubeapi::CapacityRequestPolicy>(
      kubeapi::CapacityRequestPolicy{all, {}, {{quantity(step), all, quantity(step)}}});
}

Device a100(const std::string& node, int gpu, const char* uuid_attribute = "uuid") {
  Device device;
  device.name = withNumber("gpu-", gpu);
  setAttribute(device, "type", "gpu");
  setAttribute(device, uuid_attribute, withNumber("GPU-" + node + "-", gpu));
  setAttribute(device, "productName", "NVIDIA A100-PCIE-40GB");
  setAttribute(device, "brand", "Nvidia");
  setAttribute(device, "architecture", "Ampere");
  setAttribute(device, kPcieRoot, withNumber("pci0000:", gpu));
  setAttribute(device, {"resource.kubernetes.io/numaNode", AttributeType::kInt, gpu / 4, {}});
  setAttribute(device, {"cudaComputeCapability", AttributeType::kVersion, 0, "8.0.0"});
  setAttribute(device, {"driverVersion", AttributeType::kVersion, 0, "580.126.20"});
  device.capacity = {{"memory", quantity("40Gi"), nullptr}};
  return device;
}

Device a100Partition(const std::string& node, int gpu, const MigProfile& profile, int first) {
  Device device = a100(node, gpu, "parentUUID");
  device.name = withNumber(device.name.str() + "-mig-" + profile.in_device_name + "-", first);
  setAttribute(device, "type", "mig");
  setAttribute(device, "profile", profile.name);
  device.capacity = {{"memory", quantity(profile.memory), nullptr},
                     {"multiprocessors", Quantity::fromInteger(14 * profile.sevenths), nullptr}};
  return device;
}

kubeapi::CounterSet a100Counters(int gpu, const MigProfile& profile, int first) {
  kubeapi::CounterSet set{withNumber("gpu-", gpu) + "-counter-set", {}};
  const auto add = [&](const std::string& name, int amount) {
    set.counters.emplace_back(name, Quantity::fromInteger(amount));
  };
  add("copy-engines", profile.sevenths);
  add("decoders", profile.decoders);
  add("encoders", 0);
  add("jpeg-engines", profile.media_engines);
  set.counters.emplace_back("memory", quantity(profile.memory));
  for (int i = 0; i < profile.memory_slices; ++i) add(withNumber("memory-slice-", first + i), 1);
  add("multiprocessors", 14 * profile.sevenths);
  add("ofa-engines", profile.media_engines);
  return set;
}

}  // namespace

std::vector<kubeapi::DeviceClass> driverClasses() {
  std::vector<kubeapi::DeviceClass> classes;
  const auto add = [&](const char* name, const std::string& driver, const std::string& type) {
    std::string selector = "device.driver == '" + driver + "'";
    if (!type.empty()) selector += " && device.attributes['" + driver + "'].type == '" + type + "'";
    classes.emplace_back().meta.name = name;
    classes.back().selectors = {{selector}};
  };
  add(kNvidiaGpu, kNvidiaGpu, "gpu");
  classes.back().extended_resource_name = "nvidia.com/gpu";
  add(kNvidiaMig, kNvidiaGpu, "mig");
  add(kNvidiaChannel, "compute-domain.nvidia.com", "channel");
  add(kDraNet, kDraNet, "");
  add(kExampleGpu, kExampleGpu, "");
  return classes;
}

ResourceSlice nvidiaGpus(const std::string& node, int gpus) {
  ResourceSlice slice = emptySlice(node, kNvidiaGpu);
  for (int gpu = 0; gpu < gpus; ++gpu) slice.devices.push_back(a100(node, gpu));
  return slice;
}

ResourceSlice nvidiaSharedGpus(const std::string& node, int gpus) {
  ResourceSlice slice = nvidiaGpus(node, gpus);
  for (Device& device : slice.devices) shareInSteps(device, 0, "1Mi");
  return slice;
}

ResourceSlice nvidiaStaticMig(const std::string& node, int gpus) {
  ResourceSlice slice = emptySlice(node, kNvidiaGpu);
  for (int i = 0; i < gpus * 7; ++i) {
    slice.devices.push_back(a100Partition(node, i / 7, a100Profiles().front(), i % 7));
    setAttribute(slice.devices.back(), "uuid", withNumber("MIG-" + node + "-", i));
  }
  return slice;
}

std::vector<ResourceSlice> nvidiaDynamicMig(const std::string& node, int gpus) {
  ResourceSlice empty = emptySlice(node, kNvidiaGpu);
  empty.slice_count = gpus + 1;
  std::vector<ResourceSlice> slices(gpus + 1, empty);
  for (int gpu = 0; gpu < gpus; ++gpu) {
    const kubeapi::CounterSet all = a100Counters(gpu, a100Profiles().back(), 0);
    slices[0].shared_counters.push_back(all);
    slices[gpu + 1].meta.name = withNumber(empty.meta.name.str() + "-", gpu);
    auto& devices = slices[gpu + 1].devices;
    devices.emplace_back(a100(node, gpu)).consumes_counters = {all};
    for (const MigProfile& profile : a100Profiles()) {
      for (const int first : profile.first_slices) {
        devices.push_back(a100Partition(node, gpu, profile, first));
        devices.back().consumes_counters = {a100Counters(gpu, profile, first)};
      }
    }
    std::ranges::sort(devices, {}, &Device::name);
  }
  return slices;
}

ResourceSlice nvidiaComputeDomain(const std::string& node) {
  ResourceSlice slice = emptySlice(node, "compute-domain.nvidia.com");
  for (const std::string type : {"channel", "daemon"}) {
    Device& device = slice.devices.emplace_back();
    device.name = type + "-0";
    setAttribute(device, "type", type);
    setAttribute(device, {"id", AttributeType::kInt, 0, {}});
  }
  return slice;
}

ResourceSlice draNetNics(const std::string& node, int nics) {
  ResourceSlice slice = emptySlice(node, kDraNet);
  for (int nic = 0; nic <= nics; ++nic) {
    const bool rdma = nic < nics;
    Device& device = slice.devices.emplace_back();
    device.name = rdma ? withNumber("gpu", nic) + "rdma0" : "eth0";
    setAttribute(device, "dra.net/ifName", device.name.str());
    setAttribute(device, "dra.net/state", "up");
    setAttribute(device, {"dra.net/mtu", AttributeType::kInt, 8896, {}});
    setAttribute(device, {"dra.net/rdma", AttributeType::kBool, rdma ? 1 : 0, {}});
    if (rdma) setAttribute(device, kPcieRoot, withNumber("pci0000:", nic));
  }
  return slice;
}

ResourceSlice exampleGpus(const std::string& node, int gpus, bool shared) {
  ResourceSlice slice = emptySlice(node, kExampleGpu);
  for (int gpu = 0; gpu < gpus; ++gpu) {
    Device& device = slice.devices.emplace_back();
    device.name = withNumber("gpu-", gpu);
    setAttribute(device, "uuid", withNumber("gpu-" + node + "-", gpu));
    setAttribute(device, "model", "LATEST-GPU-MODEL");
    setAttribute(device, {"index", AttributeType::kInt, gpu, {}});
    setAttribute(device, {"driverVersion", AttributeType::kVersion, 0, "1.0.0"});
    device.capacity = {{"compute", quantity("100"), nullptr},
                       {"memory", quantity("80Gi"), nullptr}};
    if (!shared) continue;
    shareInSteps(device, 0, "1");
    shareInSteps(device, 1, "1Gi");
  }
  return slice;
}

kubeapi::DeviceSubRequest devicesOfClass(const char* device_class, std::int64_t count,
                                         const std::string& selector) {
  kubeapi::DeviceSubRequest request;
  request.device_class = device_class;
  request.count = count;
  if (!selector.empty()) request.selectors = {{selector}};
  return request;
}

kubeapi::DeviceSubRequest migPartitions(const std::string& profile, std::int64_t count) {
  return devicesOfClass(kNvidiaMig, count,
                        "device.attributes['gpu.nvidia.com'].profile == '" + profile + "'");
}

kubeapi::DeviceSubRequest exampleShare(std::int64_t compute) {
  kubeapi::DeviceSubRequest request = devicesOfClass(kExampleGpu);
  request.capacity = {{"compute", Quantity::fromInteger(compute)}, {"memory", quantity("1Gi")}};
  return request;
}

kubeapi::DeviceClaim deviceClaim(const std::vector<kubeapi::DeviceSubRequest>& requests,
                                 const base::Symbol& match_attribute) {
  kubeapi::DeviceClaim claim;
  for (const auto& request : requests)
    claim.requests.push_back({"r" + std::to_string(claim.requests.size()), {request}});
  if (!match_attribute.empty()) claim.constraints = {{{}, match_attribute, {}}};
  return claim;
}

}  // namespace stowage::testing
