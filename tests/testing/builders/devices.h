// Objects of real DRA drivers for tests, as values that a test may change before it shares them.
// Each pool is named like its node. Sources: dra-driver-nvidia-gpu, dranet and dra-example-driver
// of kubernetes-sigs.
#pragma once

#include "kubeapi/resource_claims.h"

namespace stowage::testing {

inline constexpr const char* kNvidiaGpu = "gpu.nvidia.com";  // class and driver
inline constexpr const char* kNvidiaMig = "mig.nvidia.com";  // class
inline constexpr const char* kNvidiaChannel = "compute-domain-default-channel.nvidia.com";  // class
inline constexpr const char* kDraNet = "dra.net";              // class and driver
inline constexpr const char* kExampleGpu = "gpu.example.com";  // class and driver
inline constexpr const char* kPcieRoot = "resource.kubernetes.io/pcieRoot";
inline constexpr const char* kParentUuid = "gpu.nvidia.com/parentUUID";

// The five classes above. kNvidiaGpu serves nvidia.com/gpu.
std::vector<kubeapi::DeviceClass> driverClasses();

// A100 of 40 GB, from gpu-0 on. Each has a PCIe root of its own.
kubeapi::ResourceSlice nvidiaGpus(const std::string& node, int gpus = 8);
// The same, shared in steps of 1Mi of `memory`.
kubeapi::ResourceSlice nvidiaSharedGpus(const std::string& node, int gpus = 8);
// Seven partitions 1g.5gb on each GPU.
kubeapi::ResourceSlice nvidiaStaticMig(const std::string& node, int gpus = 8);
// The counters, then a slice for each GPU with itself and 25 partitions like gpu-0-mig-1g5gb-19-0.
std::vector<kubeapi::ResourceSlice> nvidiaDynamicMig(const std::string& node, int gpus = 8);
kubeapi::ResourceSlice nvidiaComputeDomain(const std::string& node);
// gpu0rdma0 and so on, each on the PCIe root of its GPU. The last device, eth0, has no root.
kubeapi::ResourceSlice draNetNics(const std::string& node, int nics = 8);
// With `memory: 80Gi` and `compute: 100`, which are shared in steps of 1Gi and 1.
kubeapi::ResourceSlice exampleGpus(const std::string& node, int gpus = 8, bool shared = false);

kubeapi::DeviceSubRequest devicesOfClass(const char* device_class, std::int64_t count = 1,
                                         const std::string& selector = {});
kubeapi::DeviceSubRequest migPartitions(const std::string& profile, std::int64_t count = 1);
// Of kExampleGpu: this much of `compute`, and 1Gi.
kubeapi::DeviceSubRequest exampleShare(std::int64_t compute);
// The requests are named r0, r1 and so on.
kubeapi::DeviceClaim deviceClaim(const std::vector<kubeapi::DeviceSubRequest>& requests,
                                 const base::Symbol& match_attribute = {});

}  // namespace stowage::testing
