#include "integration/operator/operator_world.h"

#include <gmock/gmock.h>
#include <unistd.h>

#include <fstream>

#include "base/clock.h"
#include "base/text.h"
#include "testing/paths/checkout.h"
#include "testing/statefulgroup/broken_promises.h"

namespace stowage::testing {

using namespace std::chrono_literals;

namespace {

constexpr const char* kControllers =
    "disruption-controller,garbage-collector-controller,persistentvolume-binder-controller,"
    "persistentvolume-protection-controller,persistentvolumeclaim-protection-controller,"
    "pod-garbage-collector-controller,statefulset-controller";
constexpr const char* kUser = "stowage-operator";
std::unique_ptr<SchedulerProcess>& scheduler() {
  static std::unique_ptr<SchedulerProcess> process;
  return process;
}

Json zonedNode(int number) {
  Json node = nodeManifest("node-" + std::to_string(number), "1000", "4000Gi", "2000");
  node["metadata"]["labels"]["topology.kubernetes.io/zone"] = "zone-" + std::to_string(number % 3);
  return node;
}

void tools(const std::vector<std::string>& arguments) {
  std::vector<std::string> argv = {"bash", sourcePath("tests/tools/tools.sh")};
  argv.insert(argv.end(), arguments.begin(), arguments.end());
  const CommandResult result = runCommand(argv, {}, 600s);
  ASSERT_EQ(result.exit_code, 0) << result.output;
}

template <typename Visit>
void forEachRequest(ControlPlane& cluster, std::size_t mark, const Visit& visit) {
  std::ifstream file(cluster.auditLog());
  file.seekg(static_cast<std::streamoff>(mark));
  for (std::string line; std::getline(file, line);) {
    // The last line may be half written.
    const Json event = Json::parse(line, nullptr, false);
    if (event.is_object()) visit(event);
  }
}

}  // namespace

Json imagePatch(const std::string& image) {
  return {{"template",
           {{"spec", {{"containers", Json::array({{{"name", "main"}, {"image", image}}})}}}}}};
}

OperatorProcess::OperatorProcess(ControlPlane& cluster, const std::vector<std::string>& flags,
                                 const std::vector<std::string>& environment) {
  run(cluster, "operator", cluster.identity(kUser), flags, environment);
}

void OperatorWorld::SetUpTestSuite() {
  ControlPlane& cluster = ControlPlane::instance();
  // Install the CustomResourceDefinition before the controllers start, because the garbage
  // collector discovers new kinds only every 30 s.
  GroupApi::SetUpTestSuite();
  cluster.startControllers(kControllers);
  std::vector<Json> nodes;
  for (int i = 0; i < 6; ++i) nodes.push_back(zonedNode(i));
  createAll(cluster, nodes);
  tools({"kubelets-start", cluster.logDir() + "/kubelets", cluster.adminKubeconfig(),
         std::to_string(getpid())});
  SchedulerFlags flags;
  flags.verify_caches = false;
  scheduler() = std::make_unique<SchedulerProcess>(cluster, flags);
  ASSERT_TRUE(scheduler()->waitReady());
}

void OperatorWorld::TearDownTestSuite() {
  scheduler().reset();
  ControlPlane& cluster = ControlPlane::instance();
  tools({"kubelets-stop", cluster.logDir() + "/kubelets"});
  deleteNodes(cluster);
  cluster.stopControllers();
}

void OperatorWorld::SetUp() {
  GroupApi::SetUp();
  begin_ = start_ = auditMark(cluster_);
  watcher_ = std::make_unique<GroupWatcher>(*api_, ns_);
  operator_ = startOperator();
  ASSERT_TRUE(operator_->waitReady());
}

void OperatorWorld::TearDown() {
  EXPECT_THAT(refusedRequests(cluster_, kUser, begin_), ::testing::IsEmpty());
  // Delete the groups while the operator still runs, because it must remove their finalizers.
  (void)cluster_.kubectl({"delete", "sfg", "--all", "-n", ns_, "--timeout=60s"});
  judgeHistory();
}

void OperatorWorld::judgeHistory() {
  HistoryJudge judge(operatorActions());
  for (const std::string& uid : lost_volumes_) judge.volumeLost(uid);
  for (const std::string& uid : judge.removed())
    EXPECT_TRUE(waitFor([&] { return watcher_->sawGo(uid); }, 20s)) << uid << " was not seen to go";
  for (const Change& change : watcher_->stop()) judge.see(change);
  expectNoneBroken(judge.violations(), ns_);
  // Check that HistoryJudge saw every eviction in the audit log. If it missed some, its checks of
  // drains would pass without testing anything.
  EXPECT_THAT(judge.evicted(), ::testing::IsSupersetOf(drained()));
}

std::set<std::string> OperatorWorld::drained() {
  std::set<std::string> pods;
  forEachRequest(cluster_, start_, [&](const Json& event) {
    if (event["user"].value("username", "") == kUser) return;
    if (event.value("requestURI", "").find("dryRun=") != std::string::npos) return;
    const int code = event.value("/responseStatus/code"_json_pointer, 0);
    const Json object = event.value("objectRef", Json::object());
    if (object.value("namespace", "") == ns_ && object.value("subresource", "") == "eviction" &&
        code >= 200 && code < 300)
      pods.insert(object.value("name", ""));
  });
  return pods;
}

OperatorActions OperatorWorld::operatorActions() {
  OperatorActions actions;
  for (const Json& event : requests(start_)) {
    const int code = event.value("/responseStatus/code"_json_pointer, 0);
    const Json object = event.value("objectRef", Json::object());
    if (object.value("namespace", "") != ns_ || code < 200 || code >= 300) continue;
    const std::string resource = object.value("resource", "");
    if (resource != "pods" && resource != "persistentvolumeclaims") continue;
    const Json request = event.value("requestObject", Json::object());
    const Json metadata = request.value("metadata", Json::object());
    if (event.value("verb", "") == "patch" && resource == "pods" && request.contains("spec"))
      actions.changed.insert(metadata.value("uid", "") + "/" +
                             metadata.value("resourceVersion", ""));
    const bool evicted = object.value("subresource", "") == "eviction";
    if (!evicted && event.value("verb", "") != "delete") continue;
    const Json options = evicted ? request.value("deleteOptions", Json::object()) : request;
    actions.removed.insert(options.value("/preconditions/uid"_json_pointer, "without a uid"));
    // The operator must never force-delete a pod (invariant I6 in docs/reference/statefulgroup.md).
    EXPECT_NE(options.value("gracePeriodSeconds", -1), 0) << "by force: " << object.dump();
  }
  return actions;
}

std::unique_ptr<OperatorProcess> OperatorWorld::startOperator(
    std::vector<std::string> flags, const std::vector<std::string>& environment) {
  if (flags.empty()) flags = {"--leader-elect=false"};
  return std::make_unique<OperatorProcess>(ControlPlane::instance(), flags, environment);
}

void OperatorWorld::createGroup(const std::string& name, const Json& spec_patch) {
  Json spec = imagePatch("example.test/db:1");
  spec["template"]["spec"]["terminationGracePeriodSeconds"] = 0;
  spec["template"]["spec"]["automountServiceAccountToken"] = false;
  spec.merge_patch(spec_patch);
  const auto made = create(kGroups, group(name, spec), false);
  ASSERT_TRUE(made.has_value()) << made.error().message;
}

void OperatorWorld::changeGroup(const std::string& name, const Json& spec_patch) {
  const auto changed = patch(pathOf(kGroups, name), {{"spec", spec_patch}});
  ASSERT_TRUE(changed.has_value()) << changed.error().message;
}

Json OperatorWorld::getGroup(const std::string& name) {
  const auto found = get(pathOf(kGroups, name));
  return found ? *found : Json();
}

std::string OperatorWorld::condition(const std::string& name, const std::string& type) {
  const Json found = getGroup(name);
  const Json status = found.is_object() ? found.value("status", Json::object()) : Json::object();
  if (status.value("observedGeneration", 0) != found["metadata"].value("generation", -1)) return {};
  for (const Json& one : status.value("conditions", Json::array())) {
    if (one["type"] == type)
      return one["status"].get<std::string>() + "/" + one["reason"].get<std::string>();
  }
  return {};
}

void OperatorWorld::await(const std::string& name, const std::string& type,
                          const std::string& value) {
  // The group's status can still say AllReady just after another client has evicted or deleted a
  // pod. So also count the ready pods.
  const auto holds = [&] {
    return condition(name, type) == value &&
           (value != "True/AllReady" ||
            readyPods(name) >= getGroup(name)["status"].value("readyReplicas", 0));
  };
  EXPECT_TRUE(waitFor(holds, kPatience))
      << type << " is " << condition(name, type) << " instead of " << value << "\n"
      << sightOf(name);
}

std::string OperatorWorld::sightOf(const std::string& name) {
  std::string text = getGroup(name).value("status", Json::object()).dump();
  for (const Json& budget : listObjects(cluster_, {"pdb", "-n", ns_}))
    text += "\nbudget " + budget["metadata"]["name"].get<std::string>() + ": " +
            budget.value("status", Json::object()).dump();
  for (const auto& [pod, object] : pods(name))
    text += "\npod " + pod + ": " +
            object.value("/metadata/annotations"_json_pointer, Json()).dump() + " " +
            object.value("status", Json::object()).dump();
  return text;
}

void OperatorWorld::awaitRest(const std::string& name) {
  await(name, "Ready", "True/AllReady");
  await(name, "BudgetsSynced", "True/Synced");
  await(name, "Progressing", "False/Idle");
}

std::map<std::string, Json> OperatorWorld::pods(const std::string& name) {
  std::map<std::string, Json> pods;
  for (Json& pod : listObjects(cluster_, {"pods", "-n", ns_, "-l", "stowage.dev/group=" + name})) {
    const std::string key = pod["metadata"]["name"];
    pods[key] = std::move(pod);
  }
  return pods;
}

int OperatorWorld::readyPods(const std::string& name) {
  int count = 0;
  for (const auto& [pod, object] : pods(name)) {
    if (object["metadata"].contains("deletionTimestamp")) continue;
    for (const Json& one : object["status"].value("conditions", Json::array()))
      count += one["type"] == "Ready" && one["status"] == "True" ? 1 : 0;
  }
  return count;
}

std::map<std::string, std::string> OperatorWorld::uids(const std::string& name) {
  std::map<std::string, std::string> uids;
  for (const auto& [pod, object] : pods(name)) uids[pod] = object["metadata"]["uid"];
  return uids;
}

std::vector<std::string> OperatorWorld::namesOf(const std::string& plural,
                                                const std::string& name) {
  std::vector<std::string> names;
  for (const Json& object :
       listObjects(cluster_, {plural, "-n", ns_, "-l", "stowage.dev/group=" + name}))
    names.push_back(object["metadata"]["name"]);
  return names;
}

void OperatorWorld::setReady(const std::string& pod, bool ready) {
  const Json condition = {{"type", "Ready"},
                          {"status", ready ? "True" : "False"},
                          {"lastTransitionTime", base::formatTime(base::SystemClock().wallNow())}};
  const Json patch = {{"status", {{"conditions", Json::array({condition})}}}};
  const CommandResult done =
      cluster_.kubectl({"patch", "pod", pod, "-n", ns_, "--subresource=status", "--type=strategic",
                        "-p", patch.dump()});
  EXPECT_EQ(done.exit_code, 0) << done.output;
}

void OperatorWorld::setLabel(const std::string& pod, const std::string& key,
                             const std::string& value) {
  const CommandResult done =
      cluster_.kubectl({"label", "pod", pod, "-n", ns_, key + "=" + value, "--overwrite"});
  EXPECT_EQ(done.exit_code, 0) << done.output;
}

CommandResult OperatorWorld::evict(const std::string& pod) {
  const Json eviction = {{"apiVersion", "policy/v1"},
                         {"kind", "Eviction"},
                         {"metadata", {{"name", pod}, {"namespace", ns_}}}};
  return cluster_.kubectlWithInput(
      {"create", "--raw", "/api/v1/namespaces/" + ns_ + "/pods/" + pod + "/eviction", "-f", "-"},
      eviction.dump());
}

std::vector<std::string> OperatorWorld::eventsOf(const std::string& name,
                                                 const std::string& reason) {
  std::vector<std::string> notes;
  for (const Json& event : podEvents(cluster_, ns_, name, reason))
    notes.push_back(event.value("note", ""));
  return notes;
}

std::vector<Json> OperatorWorld::requests(std::size_t mark) {
  const std::set<std::string> apart = {"leases", "events", "tokenreviews", "subjectaccessreviews"};
  std::vector<Json> requests;
  forEachRequest(cluster_, mark, [&](const Json& event) {
    if (event["user"].value("username", "") != kUser) return;
    const Json object = event.value("objectRef", Json::object());
    if (!apart.contains(object.value("resource", ""))) requests.push_back(event);
  });
  return requests;
}

std::vector<std::string> OperatorWorld::operatorWrites(std::size_t mark) {
  std::vector<std::string> writes;
  for (const Json& event : requests(mark)) {
    const Json object = event.value("objectRef", Json::object());
    const std::string verb = event.value("verb", "");
    const std::string resource = object.value("resource", "");
    const bool trial = event.value("requestURI", "").find("dryRun=All") != std::string::npos;
    if (verb == "get" || verb == "list" || verb == "watch" || trial ||
        object.value("namespace", "") != ns_)
      continue;
    std::string text = verb;
    text.append(" ").append(resource).append(" ").append(object.value("name", ""));
    writes.push_back(std::move(text));
  }
  return writes;
}

std::vector<std::string> OperatorWorld::removals(std::size_t mark) {
  std::vector<std::string> removed;
  for (const PodWrite& write : podWrites(cluster_, kUser, ns_, mark)) {
    const bool evicted = write.verb == "create" && write.subresource == "eviction";
    if (evicted || write.verb == "delete") removed.push_back(write.pod);
  }
  return removed;
}

}  // namespace stowage::testing
