// HtmlPage: a report as one file that needs nothing else: no script, no font, no outside address.
// It fits phones, follows the dark mode of the reader, and its tables can be read aloud. Texts are
// escaped. Not thread safe.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace stowage::kubectl {

struct NodeTile {
  std::string name;
  double share = 0;  // 0 to 1, how full it is
  enum class Look : std::uint8_t { kInUse, kEmpty, kGoes, kRemoved, kGetsPods } look = Look::kInUse;
};

// The nodes of one pool, in each column of a map.
struct TileRow {
  std::string name;
  std::vector<std::vector<NodeTile>> columns;
};

struct Bar {
  std::string name;
  double share = 0;  // 0 to 1
  bool stressed = false;
};

struct Axis {
  std::string name;
  double end = 0;  // it begins at 0
};

struct Curve {
  std::string name;
  std::vector<double> values;  // evenly spaced from left to right, 0 to 1 of the upright axis
};

class HtmlPage {
 public:
  explicit HtmlPage(std::string_view title);

  HtmlPage& heading(std::string_view text);
  HtmlPage& paragraph(std::string_view text);
  HtmlPage& commands(const std::vector<std::string>& lines);
  // `rows` have as many cells as `head`. Cells that are numbers stand on the right.
  HtmlPage& table(const std::vector<std::string>& head,
                  const std::vector<std::vector<std::string>>& rows);
  // In a frame that catches the eye.
  HtmlPage& notes(const std::vector<std::string>& lines);
  // A tile for each node, with the columns side by side.
  HtmlPage& nodeMap(const std::vector<std::string>& head, const std::vector<TileRow>& rows);
  HtmlPage& bars(std::string_view caption, const std::vector<Bar>& bars);
  HtmlPage& curves(std::string_view caption, const Axis& across, const Axis& up,
                   const std::vector<Curve>& curves);

  [[nodiscard]] std::string text() const;

 private:
  std::string body_;
};

}  // namespace stowage::kubectl
