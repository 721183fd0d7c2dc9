#include "cel/quantities.h"

#include <algorithm>
#include <cstdlib>
#include <limits>
#include <optional>

#include "base/parse_number.h"
#include "cel/functions.h"

namespace stowage::cel {

namespace {

using kubeapi::Quantity;

// How apimachinery stores an amount: digits times 10^scale, in 64 bits or as a big decimal.
// Selectors see that: "1000m" and "1.5Gi" are no integers.
struct Storage {
  std::int64_t scale = 0;
  bool big = false;
};

struct Amount {
  Quantity quantity;
  std::optional<Storage> storage;  // nullopt: that of the canonical text
  bool is_sum = false;
};

constexpr std::size_t kStepsForDigits = 15;

const Amount& amountOf(const Value& value) { return *static_cast<const Amount*>(value.data.get()); }

Value ofAmount(Amount amount) {
  Value value = scalar(Kind::kQuantity, 0);
  value.data = std::make_shared<const Amount>(std::move(amount));
  return value;
}

// `text` is a valid spelling of `quantity`.
Storage storageOfText(std::string_view text, const Quantity& quantity) {
  const auto skip = [&](std::string_view letters) {
    const std::size_t count = std::min(text.find_first_not_of(letters), text.size());
    text.remove_prefix(count);
    return static_cast<std::int64_t>(count);
  };
  skip("+-0");
  const std::int64_t whole = std::max<std::int64_t>(skip("0123456789"), 1);
  skip(".");
  const std::int64_t fraction = skip("0123456789");
  // Big decimals other than zero are rounded to nanos.
  const auto big = [&](std::int64_t scale) {
    return Storage{quantity.isZero() ? scale : -9, true};
  };
  if (text.ends_with('i')) {
    constexpr std::int64_t kCap = std::numeric_limits<std::int64_t>::max();
    if (quantity.value() == kCap || quantity.value() == -kCap) return {0, true};
    const std::int64_t power = std::string_view(" KMGTPE").find(text[0]);
    return fraction == 0 && whole + 3 * power <= 14 ? Storage() : big(-fraction);
  }
  std::int64_t scale = -fraction;
  if (text.size() == 1) {
    scale += 3 * static_cast<std::int64_t>(std::string_view("num kMGTPE").find(text[0])) - 9;
  } else if (!text.empty()) {
    scale += static_cast<std::int32_t>(base::parseGoInt(text.substr(1)).value_or(0));
  }
  if (whole + fraction <= 18 && scale >= -9) return {scale, false};
  return big(scale);
}

Storage storageOf(const Amount& amount) {
  return amount.storage ? *amount.storage
                        : storageOfText(amount.quantity.toString(), amount.quantity);
}

// quantity / 10^scale, as "<digits>e<exponent>".
std::string digitsAt(const Quantity& quantity, std::int64_t scale) {
  // A sum has the format of its first term.
  const Quantity one = Quantity::fromInteger(1, Quantity::Format::kDecimalExponent);
  Quantity same = one;
  same += quantity;
  same -= one;
  const std::string text = same.toString();
  const std::size_t at = text.find('e');
  const std::int64_t exponent =
      at == std::string::npos ? 0 : base::parseGoInt(text.substr(at + 1)).value_or(0);
  return text.substr(0, at) + "e" + std::to_string(exponent - scale);
}

bool fits64Bits(const Quantity& quantity, std::int64_t scale) {
  const auto digits = scale == 0 ? quantity : Quantity::parse(digitsAt(quantity, scale));
  return digits && *digits == Quantity::fromInteger(digits->value());
}

Value toQuantity(const Call& c) {
  c.budget.spend(5 + c[0].text.size() / 2);
  const auto parsed = Quantity::parse(c[0].text);
  if (parsed) return ofAmount({*parsed, storageOfText(c[0].text, *parsed)});
  const std::string& reason = parsed.error().message();
  if (reason.starts_with("unknown suffix")) return ofError("unable to parse quantity's suffix");
  if (reason.starts_with("no digits")) return ofError("unable to parse numeric part of quantity");
  return ofError(
      "quantities must match the regular expression "
      "'^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'");
}

Value asInteger(const Call& c) {
  c.budget.spend(kStepsForDigits);
  const Amount& amount = amountOf(c[0]);
  const Storage storage = storageOf(amount);
  if (storage.big || storage.scale < 0 || !fits64Bits(amount.quantity, 0)) {
    return ofError("cannot convert value to integer");
  }
  return ofInt(amount.quantity.value());
}

// Rounds at the same places as Go does.
Value asFloat(const Call& c) {
  c.budget.spend(2 * kStepsForDigits);
  const auto read = [](const std::string& text) { return std::strtod(text.c_str(), nullptr); };
  const std::int64_t scale = storageOf(amountOf(c[0])).scale;
  const double coarse = read("1e" + std::to_string(scale / 32 * 32));
  const double fine = read("1e" + std::to_string(std::abs(scale % 32)));
  return ofDouble(read(digitsAt(amountOf(c[0]).quantity, scale)) *
                  (scale < 0 ? coarse / fine : coarse * fine));
}

Amount combined(const Amount& a, const Amount& b, bool add) {
  Quantity sum = a.quantity;
  if (add) {
    sum += b.quantity;
  } else {
    sum -= b.quantity;
  }
  const Storage left = storageOf(a);
  const Storage right = storageOf(b);
  const bool big = left.big || right.big;
  // Negating the smallest int64 leaves it unchanged, so upstream adds it instead of subtracting it,
  // if the sum fits.
  if (!add && !big &&
      b.quantity == Quantity::fromInteger(std::numeric_limits<std::int64_t>::min())) {
    Amount added = combined(a, b, true);
    return added.storage->big ? Amount{sum, added.storage, true} : added;
  }
  if (!big && b.quantity.isZero()) return {sum, left, true};
  if (!big && a.quantity.isZero()) return {sum, right, true};
  const std::int64_t scale = std::min(left.scale, right.scale);
  const bool fits = !big && fits64Bits(a.quantity, scale) && fits64Bits(b.quantity, scale) &&
                    fits64Bits(sum, scale);
  return {sum, Storage{scale, !fits}, true};
}

Value sumOfAmounts(const Call& c) {
  c.budget.spend(4 * kStepsForDigits);
  const Amount other =
      c[1].is(Kind::kInt) ? Amount{Quantity::fromInteger(c[1].number), Storage()} : amountOf(c[1]);
  return ofAmount(combined(amountOf(c[0]), other, c.name == "add"));
}

// Compares with the second argument, or with zero.
int amountOrder(const Call& c) {
  const auto order = amountOf(c[0]).quantity <=> (c.has(1) ? amountOf(c[1]).quantity : Quantity());
  return (std::is_gt(order) ? 1 : 0) - (std::is_lt(order) ? 1 : 0);
}

}  // namespace

Value ofCapacity(const Quantity& quantity) { return ofAmount({quantity, std::nullopt}); }

Value equalQuantities(const Value& a, const Value& b) {
  // Upstream's sums have another Go type, which its == does not take on the right.
  return amountOf(b).is_sum ? noOverload() : ofBool(amountOf(a).quantity == amountOf(b).quantity);
}

Functions quantityFunctions() {
  return {
      {"quantity", "s", toQuantity},
      {"isQuantity", "s", [](const Call& c) { return ofBool(!toQuantity(c).failed()); }},
      {"sign", "q", [](const Call& c) { return ofInt(amountOrder(c)); }},
      {"compareTo", ".qq", [](const Call& c) { return ofInt(amountOrder(c)); }},
      {"isLessThan", ".qq", [](const Call& c) { return ofBool(amountOrder(c) < 0); }},
      {"isGreaterThan", ".qq", [](const Call& c) { return ofBool(amountOrder(c) > 0); }},
      {"asInteger", ".q", asInteger},
      {"isInteger", ".q", [](const Call& c) { return ofBool(!asInteger(c).failed()); }},
      {"asApproximateFloat", ".q", asFloat},
      {"add", ".qq", sumOfAmounts},
      {"add", ".qi", sumOfAmounts},
      {"sub", ".qq", sumOfAmounts},
      {"sub", ".qi", sumOfAmounts},
  };
}

}  // namespace stowage::cel
