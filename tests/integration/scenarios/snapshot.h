// What a scenario's objects look like at one moment, reduced to what a scheduler decides and says,
// and the comparison of that with what a scenario expects. Two clusters in the same state give
// equal snapshots: uids are written as the names of their pods, times are left out.
#pragma once

#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <string>

#include "integration/scheduler/rest.h"

namespace stowage::testing {

// {"pods": {name: ...}, "events": [...], "claims": {...}, "volumes": {...}, "budgets": {...}} of
// the namespaces; pods, claims and budgets have names of their own throughout a scenario.
// `names_by_uid` learns the pods that are seen.
Json takeSnapshot(Rest& rest, const std::set<std::string>& namespaces,
                  std::map<std::string, std::string>& names_by_uid);

// How unmet() begins what it says of the wrong events.
inline constexpr const char* kWrongEvents = "its set of events";

// The first thing in which `snapshot` is not as expected, in words; empty when all is.
std::string unmet(const Json& expected, const Json& snapshot);

// With nodes replaced by "*" where the scenario leaves the choice among several open.
Json withoutFreeChoices(Json snapshot, const Json& expected);

// Every text of `json` with `from` replaced by `to`; counts the replacements.
Json withTexts(const Json& json, const std::string& from, const std::string& to, int& count);

// Without the events of that note; how many there were.
int dropEvents(Json& snapshot, const std::string& note);

// Without what a pod was told of claims that the scheduler did not know of yet, or not as bound:
// claims and pods come by different watches, so a new pod may overtake its claim on one side only.
// Kept is what the scenario's steps name and what a pod is still told.
void dropOvertakenClaims(Json& snapshot, const Json& steps);

// Without "skip schedule deleting pod" and "pod does not exist any more" of pods that are gone. The
// server writes the time of deletion before it deletes: whether a pod is tried between the two
// depends on which watch is ahead. And kube-scheduler's wait for volumes may see that the pod is
// gone before its event handler cancels that wait without a word.
void dropLastWords(Json& snapshot);

// kube-scheduler since v1.36 loses the preemptor of its event Preempted: executor.go hands over a
// type that the recorder's scheme does not know. Names it as the note does; tells how many events
// lacked it.
int nameLostPreemptors(Json& snapshot);

}  // namespace stowage::testing
