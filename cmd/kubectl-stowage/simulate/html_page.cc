#include "cmd/kubectl-stowage/simulate/html_page.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <iterator>

#include "base/one_line.h"

namespace stowage::kubectl {
namespace {

constexpr int kSteps = 10;                 // of a heat map's colours
constexpr double kWidth = 640;             // of a drawing; the page scales it
constexpr double kHeight = 260;            // of curves
constexpr double kMargin = 36;             // for the labels of their axes
constexpr std::size_t kColours = 6;        // of curves
constexpr std::size_t kNamedCells = 2000;  // more names would make the page slow on a phone

// The colours are readable on both backgrounds, also for people who cannot tell red from green.
constexpr std::string_view kStyle = R"(
:root{color-scheme:light dark;--ink:#1b1f24;--paper:#fff;--faint:#d5dae0;--soft:#57606a;
--c0:#0b62c4;--c1:#b34700;--c2:#0f7b6c;--c3:#8a3ab9;--c4:#6b6f76;--c5:#b3125c}
@media(prefers-color-scheme:dark){:root{--ink:#e6e9ed;--paper:#14171b;--faint:#3a4149;
--soft:#a3abb5;--c0:#6cb0ff;--c1:#ff9a5c;--c2:#4fd1bd;--c3:#d59cf5;--c4:#a9aeb6;
--c5:#ff8fbd}}
body{font:16px/1.5 system-ui,sans-serif;color:var(--ink);background:var(--paper);
max-width:60rem;margin:0 auto;padding:1rem}
h1{font-size:1.4rem}h2{font-size:1.1rem;margin-top:2rem}
.wide{overflow-x:auto}table{border-collapse:collapse}
th,td{text-align:left;padding:.3rem .8rem .3rem 0;border-bottom:1px solid var(--faint);
vertical-align:top}td.n,th.n{text-align:right}
figure{margin:1rem 0}figcaption,.key{color:var(--soft);font-size:.9rem}
svg{width:100%;height:auto;display:block}svg text{fill:var(--soft);font-size:13px}
@media(max-width:36rem){svg text{font-size:23px}}
.key i{display:inline-block;width:.8em;height:.8em;margin:0 .3em 0 .9em;vertical-align:-.05em;
border:1px solid var(--soft)}
.axis{stroke:var(--faint)}.line{fill:none;stroke-width:2.5}
.u{fill:none;stroke:var(--faint)}.m{stroke:var(--c1);stroke-width:1.6}
)";

std::string escaped(std::string_view text) {
  std::string out;
  for (const char c : base::oneLine(text)) {
    switch (c) {
      case '&':
        out += "&amp;";
        break;
      case '<':
        out += "&lt;";
        break;
      case '>':
        out += "&gt;";
        break;
      case '"':
        out += "&quot;";
        break;
      default:
        out += c;
    }
  }
  return out;
}

bool isNumber(std::string_view text) {
  return !text.empty() && text.find_first_not_of("0123456789.,%") == std::string_view::npos;
}

int stepOf(double share) {
  return std::clamp(static_cast<int>(std::lround(share * kSteps)), 0, kSteps);
}

// From light to dark blue, from yellow for those that are full.
std::string colourOf(int step) {
  const double at = static_cast<double>(step) / kSteps;
  return fmt::format("hsl({:.0f} {:.0f}% {:.0f}%)", 205 + 15 * at, 60 + 20 * at, 88 - 56 * at);
}

std::string styleOfSteps() {
  std::string style;
  for (int step = 0; step <= kSteps; ++step)
    style += fmt::format(".h{}{{fill:{};background:{}}}", step, colourOf(step), colourOf(step));
  return style;
}

}  // namespace

HtmlPage::HtmlPage(std::string_view title) {
  body_ = fmt::format("<title>{0}</title>\n<style>{1}{2}</style>\n</head>\n<body>\n<h1>{0}</h1>\n",
                      escaped(title), kStyle, styleOfSteps());
}

HtmlPage& HtmlPage::heading(std::string_view text) {
  body_ += "<h2>" + escaped(text) + "</h2>\n";
  return *this;
}

HtmlPage& HtmlPage::paragraph(std::string_view text) {
  body_ += "<p>" + escaped(text) + "</p>\n";
  return *this;
}

HtmlPage& HtmlPage::table(const std::vector<std::string>& head,
                          const std::vector<std::vector<std::string>>& rows) {
  body_ += "<div class=\"wide\"><table>\n<tr>";
  for (std::size_t i = 0; i < head.size(); ++i) {
    const bool number = !rows.empty() && isNumber(rows.front()[i]);
    body_ +=
        fmt::format("<th scope=\"col\"{}>{}</th>", number ? " class=\"n\"" : "", escaped(head[i]));
  }
  body_ += "</tr>\n";
  for (const auto& row : rows) {
    body_ += "<tr>";
    for (const std::string& cell : row)
      body_ += fmt::format("<td{}>{}</td>", isNumber(cell) ? " class=\"n\"" : "", escaped(cell));
    body_ += "</tr>\n";
  }
  body_ += "</table></div>\n";
  return *this;
}

HtmlPage& HtmlPage::heatMap(std::string_view caption, const std::vector<HeatCell>& cells,
                            std::string_view marks) {
  const auto columns = static_cast<std::size_t>(
      std::clamp(std::ceil(std::sqrt(static_cast<double>(cells.size()) * 2.5)), 8.0, 120.0));
  const std::size_t rows = (cells.size() + columns - 1) / columns;
  auto out = std::back_inserter(body_);
  fmt::format_to(out, "<figure><svg viewBox=\"0 0 {} {}\" role=\"img\" aria-label=\"{}\">\n",
                 columns * 10, rows * 10, escaped(caption));
  const bool named = cells.size() <= kNamedCells;
  for (std::size_t i = 0; i < cells.size(); ++i) {
    const HeatCell& cell = cells[i];
    const std::string look = cell.unused ? "u" : fmt::format("h{}", stepOf(cell.share));
    fmt::format_to(out, "<rect class=\"{}{}\" x=\"{}\" y=\"{}\" width=\"8\" height=\"8\"", look,
                   cell.marked ? " m" : "", i % columns * 10 + 1, i / columns * 10 + 1);
    if (named) {
      fmt::format_to(out, "><title>{}: {}</title></rect>\n", escaped(cell.name),
                     cell.unused ? "empty" : fmt::format("{:.0f}% full", cell.share * 100));
    } else {
      body_ += "/>\n";
    }
  }
  fmt::format_to(out,
                 "</svg><figcaption>{}</figcaption>\n<div class=\"key\"><i></i>empty<i "
                 "class=\"h1\"></i>10%<i class=\"h5\"></i>50%<i class=\"h10\"></i>full{}{}</div>"
                 "</figure>\n",
                 escaped(caption),
                 marks.empty() ? "" : "<i style=\"border:2px solid var(--c1)\"></i>",
                 escaped(marks));
  return *this;
}

HtmlPage& HtmlPage::curves(std::string_view caption, std::string_view across, std::string_view up,
                           const std::vector<Curve>& curves) {
  auto out = std::back_inserter(body_);
  const double right = kWidth - 8;
  const double bottom = kHeight - kMargin;
  fmt::format_to(out,
                 "<figure><svg viewBox=\"0 0 {} {}\" role=\"img\" aria-label=\"{}\">\n"
                 "<path class=\"axis\" fill=\"none\" d=\"M{} 8V{}H{}\"/>\n"
                 "<text x=\"{}\" y=\"{}\" text-anchor=\"end\">{}</text>\n"
                 "<text x=\"{}\" y=\"20\">{}</text>\n",
                 kWidth, kHeight, escaped(caption), kMargin, bottom, right, right, kHeight - 12,
                 escaped(across), kMargin + 8, escaped(up));
  for (std::size_t i = 0; i < curves.size(); ++i) {
    const std::vector<double>& values = curves[i].values;
    const double step =
        values.size() < 2 ? 0 : (right - kMargin) / static_cast<double>(values.size() - 1);
    fmt::format_to(out, "<polyline class=\"line\" stroke=\"var(--c{})\" points=\"", i % kColours);
    for (std::size_t at = 0; at < values.size(); ++at) {
      fmt::format_to(out, "{:.1f},{:.1f} ", kMargin + step * static_cast<double>(at),
                     bottom - std::clamp(values[at], 0.0, 1.0) * (bottom - 28));
    }
    body_ += "\"/>\n";
  }
  body_ += "</svg><figcaption>" + escaped(caption) + "</figcaption>\n<div class=\"key\">";
  for (std::size_t i = 0; i < curves.size(); ++i)
    fmt::format_to(out, "<i style=\"background:var(--c{})\"></i>{}", i % kColours,
                   escaped(curves[i].name));
  body_ += "</div></figure>\n";
  return *this;
}

std::string HtmlPage::text() const {
  return "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
         "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n" +
         body_ + "</body>\n</html>\n";
}

}  // namespace stowage::kubectl
