#include "rebalancing/history_store.h"

#include <algorithm>
#include <utility>

#include "base/log.h"

namespace stowage::rebalancing {

void HistoryStore::refused(const std::string& why) {
  refusal_ = why;
  retry_at_ = clock_.now() + std::chrono::seconds(20);
}

void HistoryStore::merge(const std::string& json) {
  auto read = historyFromJson(json);
  if (!read) {
    base::log().warn("the rebalancer's history is lost; one pod moves until a move succeeds",
                     {{"error", read.error().message()}});
    history_.failed = clock_.wallNow();
    return;
  }
  // Entries that this leader has read before are either still in its history or were closed since.
  const History seen = historyFromJson(stored_.json).value_or(History());
  std::erase_if(read->open, [&](const InFlightMove& move) {
    return std::ranges::any_of(seen.open, [&](const InFlightMove& each) {
      return each.uid == move.uid && each.since == move.since;
    });
  });
  std::erase_if(read->recent, [&](const RecentMove& move) {
    return std::ranges::count(seen.recent, move.replacement_uid, &RecentMove::replacement_uid) > 0;
  });
  if (read->failed == seen.failed) read->failed.reset();
  history_.merge(std::move(*read), clock_.wallNow());
}

base::Status HistoryStore::load() {
  if (clock_.now() >= retry_at_) retryAfterRefusal();
  if (!needs_load_) return {};
  base::Result<StoredHistory> found = cluster_.loadHistory();
  if (!found && found.error().code() != base::Code::kForbidden) return found.error();
  needs_load_ = false;
  if (!found) {
    refused(found.error().message());
    return {};
  }
  refusal_.clear();
  merge(found->json);
  stored_ = std::move(*found);
  if (stored_.json.empty()) stored_.json = historyJson({});
  return {};
}

base::Status HistoryStore::save() {
  if (needs_load_) return {base::Code::kConflict, "the history has to be read first"};
  if (!refusal_.empty()) return {};
  StoredHistory next{historyJson(history_), stored_.version};
  if (next.json == stored_.json) return {};
  base::Result<std::string> version = cluster_.saveHistory(next);
  if (version) {
    stored_ = {std::move(next.json), std::move(*version)};
  } else if (version.error().code() == base::Code::kForbidden) {
    refused(version.error().message());
  } else {
    needs_load_ = true;
    return version.error();
  }
  return {};
}

}  // namespace stowage::rebalancing
