// ClusterReader: reads the objects of a cluster from what people have saved: the output of
// `kubectl get` or `kubectl cluster-info dump`, support bundles and Insights archives. An object
// that cannot be read is reported, and the others are still used. Not thread safe. `into` must
// outlive the reader.
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/status.h"
#include "input/read/object_texts.h"
#include "input/read/read_report.h"
#include "snapshot/cluster_objects.h"
#include "snapshot/controllers.h"
#include "snapshot/progress.h"
#include "snapshot/snapshot.h"

namespace stowage::input {

using base::Symbol;

class ClusterReader {
 public:
  // `other` receives objects of kinds that scheduling does not read. If it returns true, the object
  // is not counted as ignored.
  using TakeOther = std::function<bool(const ObjectText&)>;
  explicit ClusterReader(snapshot::ClusterObjects& into, TakeOther other = {},
                         snapshot::Progress progress = {});
  ~ClusterReader();
  ClusterReader(const ClusterReader&) = delete;
  ClusterReader& operator=(const ClusterReader&) = delete;

  // Makes later reads also store the controllers of pods in `into`, which must outlive the reader.
  void readControllers(snapshot::Controllers& into) { controllers_ = &into; }

  // Reads a file, standard input ("-"), or a folder with its subfolders.
  base::Status readPath(const std::string& path);
  // `name` identifies the text in error messages.
  base::Status readText(std::string_view text, const std::string& name);
  // Reads one object. `found.line` is 0 if the object does not come from a file.
  void take(const ObjectText& found, const std::string& name);

  [[nodiscard]] const ReadReport& report() const { return report_; }

 private:
  struct Decoders;
  bool decode(const ObjectText& object, const std::string& name);
  bool decodeController(const ObjectText& object, const std::string& name);
  void reportBad(const ObjectText& object, const std::string& name, const base::Status& why);
  void reportWithoutKind(const ObjectText& object, const std::string& name);

  snapshot::ClusterObjects& into_;
  snapshot::Controllers* controllers_ = nullptr;
  const TakeOther other_;
  const snapshot::Progress progress_;
  const std::unique_ptr<Decoders> decoders_;
  std::set<std::string> vital_files_;  // files that contained pods, nodes or budgets
  ReadReport report_;
};

// If the object's kind is in kAdmissionResources, adds it to `snapshot.admission` and returns true.
bool takeAdmissionObject(const ObjectText& object, snapshot::Snapshot& snapshot);

// These do the same for `snapshot.autoscalers` and `snapshot.network_policies`.
bool takeAutoscaler(const ObjectText& object, snapshot::Snapshot& snapshot);
bool takeNetworkPolicy(const ObjectText& object, snapshot::Snapshot& snapshot);

// Fills the snapshot from files and folders, and records in `snapshot.input` what they lack. Fails
// if they contain no node.
base::Status readSnapshot(const std::vector<std::string>& paths, snapshot::Snapshot& snapshot,
                          const snapshot::Progress& progress = {}, bool with_controllers = false);

}  // namespace stowage::input
