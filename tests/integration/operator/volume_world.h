// VolumeWorld extends the fixture AgentWorld with PersistentVolumes for the claim template "data"
// of the StatefulGroup "db". The real volume controller binds them, and the test acts as the
// storage driver.
#pragma once

#include <string>

#include "integration/operator/agent_world.h"

namespace stowage::testing {

class VolumeWorld : public AgentWorld {
 protected:
  void TearDown() override;

  // Returns a spec patch that gives each member a claim of the StorageClass "expandable".
  static Json withVolume(const char* storage, const char* attributes_class);
  // Creates the StorageClass and `volumes` PersistentVolumes, each with 1Gi and the
  // VolumeAttributesClass "slow".
  void makeVolumes(int volumes);
  Json claim(int ordinal);
  std::string claimUid(int ordinal);
  std::string requested(int ordinal);
  // Patches the status of the claim, as the driver does.
  void setClaimStatus(int ordinal, const Json& status);
  // Writes this size and VolumeAttributesClass into the claim's status, as the driver does.
  void setVolume(int ordinal, const char* storage, const char* attributes_class);
  // Deletes the claim's volume, and waits until the claim's phase is Lost.
  void loseVolume(int ordinal);
  void deletePods(std::initializer_list<int> ordinals);

 private:
  int volumes_ = 0;
};

}  // namespace stowage::testing
