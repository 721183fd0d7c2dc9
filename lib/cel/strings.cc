// The functions of strings. An index counts characters. Source: cel-go ext/strings.go, v0.29.2.
#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"
#include "base/utf8.h"
#include "cel/functions.h"

namespace stowage::cel {

namespace {

constexpr std::size_t kNowhere = std::string_view::npos;

bool beginsCharacter(char byte) { return (byte & 0xc0) != 0x80; }

std::int64_t characters(std::string_view text) {
  return std::ranges::count_if(text, beginsCharacter);
}

// The first byte of that character, or the end.
std::size_t byteOf(std::string_view text, std::int64_t index) {
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (beginsCharacter(text[at]) && index-- == 0) return at;
  }
  return text.size();
}

bool payForSearch(const Call& c) {
  return c.budget.spend(c[0].text.size() * (128 + c[1].text.size()) / 1024);
}

Value badIndex(std::int64_t index) { return ofError(fmt::format("index out of range: {}", index)); }

Value sizeOf(const Call& c) {
  if (c[0].is(Kind::kString)) return ofInt(characters(c[0].text));
  if (c[0].is(Kind::kList)) return ofInt(std::ssize(c[0].items()));
  return c[0].is(Kind::kMap) ? ofInt(std::ssize(c[0].items()) / 2) : wrongReceiver(c);
}

Value hasPart(const Call& c) {
  if (!c[0].is(Kind::kString) || !c[1].is(Kind::kString)) return noOverload();
  if (c.name == "startsWith") return ofBool(c[0].text.starts_with(c[1].text));
  if (c.name == "endsWith") return ofBool(c[0].text.ends_with(c[1].text));
  return payForSearch(c) ? ofBool(c[0].text.find(c[1].text) != kNowhere) : outOfSteps();
}

Value substring(const Call& c) {
  const std::int64_t length = characters(c[0].text);
  const std::int64_t start = c[1].number;
  const std::int64_t end = c.has(2) ? c[2].number : length;
  if (c.has(2) && start > end) {
    return ofError(fmt::format("invalid substring range. start: {}, end: {}", start, end));
  }
  if (start < 0 || start > length) return badIndex(start);
  if (end > length) return badIndex(end);
  Value part = c[0];
  part.text.remove_prefix(byteOf(part.text, start));
  part.text = part.text.substr(0, byteOf(part.text, c.name == "charAt" ? 1 : end - start));
  return part;
}

Value placeInText(const Call& c) {
  if (!payForSearch(c)) return outOfSteps();
  if (c.has(2) && c[2].number < 0) return badIndex(c[2].number);
  const std::string_view text = c[0].text;
  const bool first = c.name == "indexOf";
  std::size_t from = first ? 0 : text.size();
  if (c.has(2)) from = byteOf(text, c[2].number);
  if (c.has(2) && from == text.size() && !c[1].text.empty()) return ofInt(-1);
  const std::size_t at = first ? text.find(c[1].text, from) : text.rfind(c[1].text, from);
  return ofInt(at == kNowhere ? -1 : characters(text.substr(0, at)));
}

Value upperAscii(const Call& c) {
  std::string text(c[0].text);
  for (char& letter : text) {
    if (letter >= 'a' && letter <= 'z') letter -= 'a' - 'A';
  }
  return ofText(std::move(text));
}

bool isUnicodeSpace(char32_t code) {
  constexpr std::u32string_view kOthers = U" \x85\xa0\x1680\x2028\x2029\x202f\x205f\x3000";
  return (code >= '\t' && code <= '\r') || (code >= 0x2000 && code <= 0x200a) ||
         kOthers.find(code) != kNowhere;
}

Value withoutSpaces(const Call& c) {
  const std::string_view text = c[0].text;
  c.budget.spend(text.size() / 4);
  std::size_t begin = kNowhere;
  std::size_t end = 0;
  for (std::size_t at = 0; at < text.size();) {
    const base::Utf8Character next = base::firstCharacter(text.substr(at));
    const std::size_t after = at + std::max<std::size_t>(next.length, 1);
    if (!isUnicodeSpace(next.code)) {
      begin = std::min(begin, at);
      end = after;
    }
    at = after;
  }
  return ofText(std::string(end == 0 ? "" : text.substr(begin, end - begin)));
}

Value replaced(const Call& c) {
  if (!payForSearch(c)) return outOfSteps();
  std::string_view rest = c[0].text;
  const std::string_view old = c[1].text;
  std::string out;
  for (std::int64_t done = 0; !c.has(3) || done != c[3].number; ++done) {
    std::size_t at = rest.find(old);
    if (old.empty() && done > 0) at = rest.empty() ? kNowhere : byteOf(rest, 1);
    if (at == kNowhere) break;
    if (!c.budget.spend(1 + c[2].text.size() / 256)) return outOfSteps();
    out.append(rest.substr(0, at)).append(c[2].text);
    if (out.size() > kMaxStringBytes) return tooLarge();
    rest.remove_prefix(at + old.size());
  }
  return ofText(out.append(rest));
}

Value splitText(const Call& c) {
  if (!payForSearch(c)) return outOfSteps();
  const std::string_view separator = c[1].text;
  const std::int64_t most = c.has(2) ? c[2].number : -1;
  std::string_view rest = c[0].text;
  std::vector<Value> parts;
  while (most != 0 && !(separator.empty() && rest.empty()) && parts.size() <= kMaxItems) {
    if (!c.budget.spend(1)) return outOfSteps();
    std::size_t at = separator.empty() ? byteOf(rest, 1) : rest.find(separator);
    if (std::ssize(parts) + 1 == most) at = kNowhere;
    parts.emplace_back(c[0]).text = rest.substr(0, at);
    if (at == kNowhere) break;
    rest.remove_prefix(at + separator.size());
  }
  return ofItems(Kind::kList, std::move(parts));
}

Value joinedText(const Call& c) {
  std::string out;
  std::string_view separator;
  for (const Value& item : c[0].items()) {
    if (!c[0].items()[0].is(Kind::kString)) return wrongArguments(c);
    if (!item.is(Kind::kString)) return ofError("join: invalid input: " + printed(item));
    if (!c.budget.spend(1 + (separator.size() + item.text.size()) / 256)) return outOfSteps();
    out.append(separator).append(item.text);
    if (out.size() > kMaxStringBytes) return tooLarge();
    if (c.has(1)) separator = c[1].text;
  }
  return ofText(std::move(out));
}

Value quotedText(const Call& c) {
  return c.budget.spend(c[0].text.size() / 4) ? ofText(inQuotes(c[0].text, false)) : outOfSteps();
}

}  // namespace

Functions stringFunctions() {
  return {
      {"size", "*", sizeOf},
      {"size", ".*", sizeOf},
      {"contains", ".**", hasPart},
      {"startsWith", ".**", hasPart},
      {"endsWith", ".**", hasPart},
      {"charAt", ".si", substring},
      {"substring", ".si", substring},
      {"substring", ".sii", substring},
      {"indexOf", ".ss", placeInText},
      {"indexOf", ".ssi", placeInText},
      {"lastIndexOf", ".ss", placeInText},
      {"lastIndexOf", ".ssi", placeInText},
      {"lowerAscii", ".s", [](const Call& c) { return ofText(base::lowerCase(c[0].text)); }},
      {"upperAscii", ".s", upperAscii},
      {"trim", ".s", withoutSpaces},
      {"replace", ".sss", replaced},
      {"replace", ".sssi", replaced},
      {"split", ".ss", splitText},
      {"split", ".ssi", splitText},
      {"join", ".l", joinedText},
      {"join", ".ls", joinedText},
      {"strings.quote", "s", quotedText},
  };
}

}  // namespace stowage::cel
