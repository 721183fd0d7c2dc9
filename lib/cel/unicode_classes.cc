#include "cel/unicode_classes.h"

#include <algorithm>
#include <array>
#include <utility>

#include "base/text.h"

namespace stowage::cel {

namespace {

// Source: PropertyValueAliases.txt of Unicode, the property gc.
constexpr auto kCategories = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"casedletter", "Lc"},
    {"closepunctuation", "Pe"},
    {"cntrl", "Cc"},
    {"combiningmark", "M"},
    {"connectorpunctuation", "Pc"},
    {"control", "Cc"},
    {"currencysymbol", "Sc"},
    {"dashpunctuation", "Pd"},
    {"decimalnumber", "Nd"},
    {"digit", "Nd"},
    {"enclosingmark", "Me"},
    {"finalpunctuation", "Pf"},
    {"format", "Cf"},
    {"initialpunctuation", "Pi"},
    {"letter", "L"},
    {"letternumber", "Nl"},
    {"lineseparator", "Zl"},
    {"lowercaseletter", "Ll"},
    {"mark", "M"},
    {"mathsymbol", "Sm"},
    {"modifierletter", "Lm"},
    {"modifiersymbol", "Sk"},
    {"nonspacingmark", "Mn"},
    {"number", "N"},
    {"openpunctuation", "Ps"},
    {"other", "C"},
    {"otherletter", "Lo"},
    {"othernumber", "No"},
    {"otherpunctuation", "Po"},
    {"othersymbol", "So"},
    {"paragraphseparator", "Zp"},
    {"privateuse", "Co"},
    {"punct", "P"},
    {"punctuation", "P"},
    {"separator", "Z"},
    {"spaceseparator", "Zs"},
    {"spacingmark", "Mc"},
    {"surrogate", "Cs"},
    {"symbol", "S"},
    {"titlecaseletter", "Lt"},
    {"uppercaseletter", "Lu"},
});

std::string nameInRe2(std::string_view given) {
  std::string name = base::lowerCase(given);
  std::erase_if(name, [](char c) { return c == '_' || c == '-' || c == ' '; });
  const auto* category = std::ranges::find(kCategories, name, [](auto each) { return each.first; });
  if (category != kCategories.end()) return std::string(category->second);
  // A script of several words, such as Old_Italic.
  if (given.find('_') != std::string_view::npos) return std::string(given);
  if (!name.empty() && name[0] >= 'a' && name[0] <= 'z') name[0] -= 'a' - 'A';
  return name;
}

// Returns the class in the form that can appear between the brackets of a character class.
std::string classItems(const std::string& name, bool negated) {
  if (name == "Ascii") return negated ? "[:^ascii:]" : "[:ascii:]";
  if (name == "Lc") return negated ? R"(\PL\p{Lm}\p{Lo})" : R"(\p{Lu}\p{Ll}\p{Lt})";
  return (negated ? "\\P{" : "\\p{") + name + "}";
}

// The length of what stands for itself, or is one escape, at the start of `rest`.
std::size_t tokenLength(std::string_view rest, bool in_class) {
  const auto through = [&](std::string_view end) {
    return std::min(rest.find(end, 2), rest.size() - end.size()) + end.size();
  };
  if (!in_class && rest.starts_with("\\Q")) return through("\\E");
  if (in_class && rest.starts_with("[:") && rest.find(":]", 2) != std::string_view::npos)
    return through(":]");
  for (const std::string_view opening : {"[^]", "[]"}) {
    if (!in_class && rest.starts_with(opening)) return opening.size();
  }
  return rest.starts_with('\\') && rest.size() > 1 ? 2 : 1;
}

}  // namespace

std::string withClassNamesOfRe2(std::string_view pattern) {
  std::string out;
  bool in_class = false;
  for (std::string_view rest = pattern; !rest.empty();) {
    const bool named = rest.starts_with("\\p{") || rest.starts_with("\\P{");
    const std::size_t end = named ? rest.find('}') : std::string_view::npos;
    if (end == std::string_view::npos) {
      const std::string_view token = rest.substr(0, tokenLength(rest, in_class));
      in_class = in_class ? token != "]" : token.starts_with('[');
      out += token;
      rest.remove_prefix(token.size());
      continue;
    }
    std::string_view name = rest.substr(3, end - 3);
    const bool negated = (rest[1] == 'P') != name.starts_with('^');
    if (name.starts_with('^')) name.remove_prefix(1);
    const std::string items = classItems(nameInRe2(name), negated);
    out += in_class ? items : "[" + items + "]";
    rest.remove_prefix(end + 1);
  }
  return out;
}

}  // namespace stowage::cel
