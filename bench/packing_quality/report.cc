#include "packing_quality/report.h"

#include <cstddef>
#include <cstdio>
#include <span>

namespace stowage::packing_quality {
namespace {

// A map from a per cent to a value.
std::string byPercent(std::span<const int> percents, std::span<const double> values) {
  std::string text = "{";
  for (std::size_t i = 0; i < percents.size(); ++i) {
    char pair[64];
    std::snprintf(pair, sizeof pair, "%s\"%d\": %.3f", i == 0 ? "" : ", ", percents[i], values[i]);
    text += pair;
  }
  return text + "}";
}

// Names come from files: they may hold anything.
std::string quoted(const std::string& name) {
  std::string text = "\"";
  for (const char c : name) {
    char escaped[8];
    if (c == '"' || c == '\\') {
      text += '\\';
      text += c;
    } else if (static_cast<unsigned char>(c) < 0x20) {
      std::snprintf(escaped, sizeof escaped, "\\u%04x", static_cast<unsigned>(c));
      text += escaped;
    } else {
      text += c;
    }
  }
  return text + "\"";
}

}  // namespace

std::string toJson(const std::vector<Entry>& entries) {
  std::string text = "[";
  for (const Entry& entry : entries) {
    char rate[64];
    std::snprintf(rate, sizeof rate, "%.0f", entry.decisions_per_second);
    text += text.size() == 1 ? "\n" : ",\n";
    text += "  {\"workload\": " + quoted(entry.workload) + ", \"policy\": " + quoted(entry.policy) +
            ",\n   \"allocated\": " + byPercent(replay::kArrivedPercents, entry.mean.allocated) +
            ",\n   \"nodesInUse\": " + byPercent(replay::kLoadPercents, entry.mean.nodes) +
            ",\n   \"costInUse\": " + byPercent(replay::kLoadPercents, entry.mean.cost) +
            ", \"decisionsPerSecond\": " + rate + "}";
  }
  return text + "\n]\n";
}

void printHeader() {
  std::printf("%-14s%-24s", "workload", "policy");
  for (const int percent : replay::kArrivedPercents) std::printf("%7d%%", percent);
  std::printf("   nodes at");
  for (const int percent : replay::kLoadPercents) std::printf("%5d%%", percent);
  std::printf("  cost at 50%%  decisions/s\n");
}

void print(const Entry& entry) {
  std::printf("%-14s%-24s", entry.workload.c_str(), entry.policy.c_str());
  for (const double allocated : entry.mean.allocated) std::printf("%8.2f", allocated);
  std::printf("           ");
  for (const double nodes : entry.mean.nodes) std::printf("%6.0f", nodes);
  std::printf("%12.1f%%%13.0f\n", entry.mean.cost[1], entry.decisions_per_second);
  std::fflush(stdout);
}

}  // namespace stowage::packing_quality
