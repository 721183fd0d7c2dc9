#include <algorithm>

#include "kubeapi/decoders.h"

namespace stowage::kubeapi {

namespace {

using Kind = PodVolume::Kind;

// The member of a volume that says its kind, and the member of that which identifies the volume.
struct VolumeSource {
  std::string_view key;
  Kind kind;
  std::string_view handle_key;
};

constexpr VolumeSource kSources[] = {
    {"persistentVolumeClaim", Kind::kClaim, "claimName"},
    {"ephemeral", Kind::kEphemeral, ""},
    {"gcePersistentDisk", Kind::kGcePd, "pdName"},
    {"awsElasticBlockStore", Kind::kAwsEbs, "volumeID"},
    {"iscsi", Kind::kIscsi, "iqn"},
    {"rbd", Kind::kRbd, "image"},
    {"azureDisk", Kind::kAzureDisk, "diskURI"},
    {"image", Kind::kImage, "reference"},
    {"azureFile", Kind::kOtherAttachable, "shareName"},
    {"cinder", Kind::kCinder, "volumeID"},
    {"portworxVolume", Kind::kPortworx, "volumeID"},
    {"vsphereVolume", Kind::kOtherAttachable, "volumePath"},
};

const VolumeSource* sourceOf(std::string_view key) {
  for (const VolumeSource& source : kSources) {
    if (source.key == key) return &source;
  }
  return nullptr;
}

void readSource(JsonReading& reading, JsonElement element, const VolumeSource& source,
                PodVolume& out) {
  out.kind = source.kind;
  Symbol pool;
  readObject(reading, element, [&](std::string_view key, JsonElement value) {
    if (key == source.handle_key) {
      readValue(reading, value, source.kind == Kind::kClaim ? out.claim_name : out.handle);
    } else if (key == "readOnly") {
      readValue(reading, value, out.read_only);
    } else if (source.kind == Kind::kAzureDisk && key == "kind") {
      if (const auto text = readText(reading, value)) out.unmanaged = isUnmanagedAzureKind(*text);
    } else if (source.kind == Kind::kRbd && key == "monitors") {
      readValue(reading, value, out.monitors);
    } else if (source.kind == Kind::kRbd && key == "pool") {
      readValue(reading, value, pool);
    }
  });
  if (source.kind == Kind::kRbd) {
    const std::string_view used = pool.empty() ? std::string_view("rbd") : pool.view();
    out.handle = std::string(used) + "/" + out.handle.str();
  }
}

bool isSocket(JsonElement host_path) {
  std::string_view text;
  return (host_path["type"].get(text) == simdjson::SUCCESS && text == "Socket") ||
         (host_path["path"].get(text) == simdjson::SUCCESS &&
          (text.ends_with(".sock") || text.ends_with(".socket")));
}

void readVolume(JsonReading& reading, JsonElement element, PodSpec& out) {
  PodVolume volume;
  bool matters = false;
  bool empty_dir = false;
  bool host_path = false;
  bool socket = false;
  Symbol medium;
  readObject(reading, element, [&](std::string_view key, JsonElement value) {
    if (key == "name") {
      readValue(reading, value, volume.name);
    } else if (value.is_null()) {
      return;
    } else if (const VolumeSource* source = sourceOf(key)) {
      matters = true;
      readSource(reading, value, *source, volume);
    } else if (key == "emptyDir") {
      empty_dir = true;
      if (!value.is_object()) return;
      readObject(reading, value, [&](std::string_view name, JsonElement field) {
        if (name == "medium") readValue(reading, field, medium);
      });
    } else if (key == "hostPath") {
      host_path = true;
      socket = isSocket(value);
    }
  });
  if (matters) {
    out.volumes.push_back(std::move(volume));
  } else if (empty_dir || host_path) {
    out.local_volumes.push_back({volume.name, host_path, medium.view() == "Memory", socket});
  }
}

}  // namespace

bool isUnmanagedAzureKind(std::string_view kind) {
  constexpr std::string_view kManaged = "managed";
  if (kind.empty()) return false;
  return !std::equal(kind.begin(), kind.end(), kManaged.begin(), kManaged.end(),
                     [](char a, char b) { return (a >= 'A' && a <= 'Z' ? a + 32 : a) == b; });
}

void readVolumes(JsonReading& reading, JsonElement element, PodSpec& out) {
  out.volumes.clear();
  out.local_volumes.clear();
  readArray(reading, element, [&](JsonElement item) { readVolume(reading, item, out); });
}

}  // namespace stowage::kubeapi
