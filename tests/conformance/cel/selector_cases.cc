#include "conformance/cel/selector_cases.h"

#include <algorithm>
#include <array>
#include <map>
#include <random>
#include <utility>
#include <vector>

#include "conformance/apimachinery_oracle.h"

namespace stowage::conformance {

namespace {

// The grammar of the generated selectors. `$x` expands to one of the alternatives of rule x, which
// are separated by semicolons. An upper-case rule may be replaced by its lower-case rule, and
// always is at the maximum depth.
// Go iterates over maps in random order, so loops over maps only have bodies that cannot fail. The
// grammar also avoids the other differences listed in docs/reference/device-selectors.md.
const std::map<char, std::string_view> kGrammar = {
    // A selector can only return a bool. To compare other values, rule `=` uses them as a missing
    // map key, which the error message prints.
    {'^',
     "$B;$B;$B;$B;$B;$B;$B && $B;$B || $B;$=$S];$=$S];$=string($I)];$=string($I)];"
     "$=string($U)];$=string($D)];$=$W.join('|')];$=$L.map(x, string(x)).join('|')];"
     "$=string($%.asApproximateFloat())];$B $& $B $& $B ? $B : $B ? $a : $b"},
    {'=', "{'': true}['=' + "},
    {'&', "&&;||"},
    {'<', "==;!=;<;<=;>;>="},
    {'~', "==;!="},
    {'+', "+;-;*;/;%"},
    {'@',
     "device.attributes['gpu.io'];device.attributes[device.driver];"
     "device.attributes[\"gpu.io\"];device.attributes.`gpu.io`;device.attributes[$h]"},
    {'h', "'gpu.io';'gpu.io';'pci';'none'"},
    {'n', "model;index;healthy;version;mixed;absent"},
    {'[', "$@.bools;$@.ints;$@.strings;$@.versions"},
    {'a', "$@.$n;$@['$n'];device.attributes.pci.$n"},
    {'A',
     "$a;$a;$a;dyn($I);dyn($S);dyn($B);dyn($U);dyn($D);$O.orValue($A);$O.value();$a.$n;"
     "$@[$A];[$A, $A][$A];($B ? $a : $a);{1: $a, 2: $a}[$A];{1.0: $a}[$A]"},
    {'x', "$A;$A;dyn($L);dyn($M);dyn($Q);dyn($V);dyn(null);dyn($O);dyn(type($A));dyn($@)"},
    {'b', "true;false;$@.healthy;has($@.$n);device.allowMultipleAllocations;$a"},
    {'B',
     "($B && $B);($B || $B);!($B);!!($B);($B ? $B : $B);($I $< $I);($S $< $S);($D $< $D);"
     "($U $< $U);($B $< $B);($I < $D);($U >= $I);($D > $U);($A $< $A);($x $< $x);($x $~ $x);"
     "($Q $~ $Q);($V $~ $V);($L $~ $L);($M $~ $M);($O $~ $O);($@ $~ $@);($I in $L);"
     "($S in $W);($A in $L);($A in $W);($S in $M);($A in $x);('$n' in $@);"
     "($h in device.attributes);($h in device.capacity);has(device.attributes.none);"
     "has($M.a);has($A.a);(has(device.?attributes.pci.$n) == true);has(device.driver);"
     "$S.contains($S);$S.startsWith($S);$S.endsWith($S);$S.matches('$R');matches($S, '$R');"
     "$S.matches('$R' + '$e');$A.matches($A);$Q.$g($Q);$V.$g($V);$A.$g($x);isQuantity($S);"
     "isQuantity('$k$j');isSemver('$y');isSemver('$y', $B);$c.isInteger();$O.hasValue();"
     "bool($A);bool('' + $S);$L.$f(x, x $< $I);$L.$f(x, 6 / x > $I);[$A, $A, $A].$f(x, x);"
     "$W.$f(x, $W.$f(y, x $< y));$@.$f(k, k < 'i');$*.$f(x, $B);"
     "device.attributes.$f(d, '$n' in device.attributes[d]);"
     "cel.bind(g, $@, g.$n $< $A $& has(g.$n));cel.bind(x, $A, $B $& x $~ $A);"
     "(type($x) $~ $t);optional.ofNonZeroValue($x).hasValue();($I $+ $I $+ $I $< $I);"
     "cidr('$(').containsIP('$)');cidr('$(').containsCIDR('$(');cidr('$(').containsCIDR(cidr('$('))"
     ";"
     "(cidr('$(') $~ cidr('$('));sets.contains($L, $L);sets.contains($W, $W);"
     "$L.exists(i, x, i $< x);$W.exists(i, x, 2 / i $< size(x));$m.exists(k, v, k < 'b' $& v > 1);"
     "$[.includes($A);$[.includes($x);$A.includes($A);($A in $[);($[ $~ $[);($[[$I] $~ $A);"
     "$[.$f(x, x $~ $A);(size($[) $< $I);sets.intersects($[, $L);sets.intersects($W, $[);"
     "sets.equivalent($L, $L);sets.contains($[, $[);$@.versions.$f(x, x.$g($V));"
     "( // why\n\t$B)"},
    {'(', "10.0.0.0/8;10.1.2.3/16;10.128.0.0/9;10.1.2.3/32;0.0.0.0/0;fd00::/8;fd00:1::5/33;::/0"},
    {')',
     "10.1.2.3;10.200.0.1;11.0.0.1;fd00:1::9;fd00:1:8000::;::1;::ffff:10.1.2.3;10.1.2;010.1.2.3"},
    {'f', "all;exists;exists_one"},
    {'g', "isLessThan;isGreaterThan"},
    {'t', "int;uint;double;bool;string;list;map;null_type;type;optional_type;type($x)"},
    {'1', "0;0;1;1;2;2;3;4;7;-1;-2;80;1000000;9223372036854775807;-9223372036854775808"},
    {'i', "$1;$1;$1;$1;0x1F;010;$@.index;$@.index"},
    {'I',
     "($I $+ $I);($I $+ $I);($A $+ $A);-($I);--($I);-($A);$A;size($S);$L.size();size($x);"
     "size(device.capacity);int($A);int($D + 0.0);int($U + 0u);int('' + $S);$L[$I];$M[$S];"
     "$M.a;$S.$p($S);$S.$p($S, $I);$L.$p($I);$Q.compareTo($Q);$V.compareTo($V);sign($Q);"
     "$c.asInteger();$V.major();$V.minor();$V.patch();($B ? $I : $I);$L[?$I].orValue($I);"
     "cel.bind(x, $I, cel.bind(y, x + 1, cel.bind(x, y * 2, x - y)))"},
    {'p', "indexOf;lastIndexOf"},
    {'u', "0u;1u;2U;0xffu;9223372036854775808u;18446744073709551615u"},
    {'U', "($U $+ $U);uint($I + 0);uint($D + 0.0);uint('' + $S);uint($A)"},
    {'d', "0.0;-0.0;1.0;2.0;.5;-2.5;1e3;1E-5;123456.7;1e+21;1e308;9223372036854775808.0"},
    {'D',
     "($D + $D);($D - $D);($D * $D);($D / $D);-($D);double($I);double($U);double('' + $S);"
     "double($A);$%.asApproximateFloat()"},
    {'2',
     ";a;a;b;A100;Tesla T4;1g.5gb;a,b,,a;,;aaa;é;größe 日本; a ;1;-7;+3;1.5;1e3;inf;NaN;"
     "0x10;0x1p4;1_0;true;F;40Gi;1.2.3;model;gpu.io"},
    {'s', "'$2';'$2';\"$2\";'$2$2';'''$2''';'$3$2$3';r'\\d$2';device.driver;$@.model;$@.model"},
    {'3', R"(\n;\t;\\;\';\";\x41;\xe9;\101;\u00a0;\u2003;\U0001F600;\?;\a)"},
    {'S',
     "($S + $S);$S.lowerAscii();$S.upperAscii();$S.trim();$S.charAt($I);$S.substring($I);"
     "$S.substring($I, $I);$S.replace($S, $S);$S.replace($S, $S, $I);$W.join();$W.join($S);"
     "$W[$I];string($I);string($D);string($A);strings.quote($S);($B ? $S : $S);$A;"
     "string($S).find('$R');string($S).find('$R' + '$e');'%s|%d%%'.format([$a, $a]);"
     "'%s %s %s'.format([$L, $w, $m]);'%x %X %o %b'.format([$a, $I, $U, $a]);"
     "'%f %.2f %s'.format([$7.5, 1234$7.25 - 99999.0, [$7.5]])"},
    {'r', R"(a;A;.;^;\x24;[a-z];[^0-9];\\d;\\s;\\w+;\\b;é;\\p{Han};[[:upper:]];100;.*;)"
          R"(\\p{Letter};\\P{ASCII};[^\\p{LC}];[1\\p{^lc}];\\p{latin};\\p{Decimal_Number})"},
    {'R', "$R$R;$R$R;$R|$R;($R)*;(?:$R)+?;($R){1,2};(?i)$R"},
    {'e', R"(;;;;(;);[a;a**;a{2,1};\\;\\y;[z-a];|*;(?=a))"},
    {'l', "[1, 2, 3];[0];[$1, $1,];[2, 0, 2];[]"},
    {'L',
     "[int($I), int($I)];($L + $L);lists.range(int($I) % 9);$L.map(x, x $+ $I);$L.filter(x, x $< "
     "$I);"
     "$L.map(x, 4 / x > 1, x $+ $I);$W.map(x, size(x));[?$O, ?$O];[$A, $A].filter(x, x > 0)"},
    {'w', "['a', 'b'];['$2'];['$2', '$2', '$2']"},
    {'W', "$S.split($S);$S.split($S, $I);($W + $W);$W.map(x, x + $S);[string($S), '$2'];[$a, $a]"},
    {'m', "{'a': 1, 'b': 2};{'b': 2, 'a': 1,};{'$2': $1};{}"},
    {'M', "{string($S): int($I), 'a': $1};{?'a': $O, ?'$2': $O}"},
    {'o', "$@.?$n;$@[?'$n'];device.attributes[?$h].$n;optional.none()"},
    {'O',
     "optional.of($A);optional.ofNonZeroValue($A);$O.or($O);$O.optMap(x, dyn(x + $A));"
     "$O.optFlatMap(x, $@[?x]);$A.?a;dyn($M)[?$A]"},
    {'k', "$4$5"},
    {'4', "0;1;1;2;40;80;1000;1024;1.5;0.25;-3;123456789"},
    {'5', ";;;m;n;k;M;G;Ki;Mi;Gi;Gi;Ti;Ei;e3;e-2"},
    {'j', ";;;i;B;.; "},
    {'q', "quantity('$k');device.capacity[$h].memory;device.capacity[device.driver]['memory']"},
    {'Q', "$q;$q;$Q.add($Q);$Q.sub($Q);$Q.add($I);$Q.sub($-);quantity($S);quantity('$k$j')"},
    // These quantities are never compared, because upstream's comparison can change how a quantity
    // is stored.
    {'c', "$6;$6;$6.add($6);$6.sub($6);$6.add($1)"},
    {'6', "quantity('$0');device.capacity[$h].cores"},
    {'z', "1.$7.$7;$7.$7.$7;1.0.0-$8;1.0.0-$8.$8;1.0.0;1.0.0+$8;1.$7.0-$8+$8.01"},
    {'7', "0;1;2;10"},
    {'8', "alpha;rc-1;2;10;B"},
    {'y', "$z;v$z;$9;$9.$9;$9.$9.$9;1.2.$9;1.2.3-$9;1.2.3+$9"},
    {'9', "0;1;2;01;00;;x;0-a;a_b;18446744073709551616"},
    {'v', "semver('$z');$@.version"},
    {'V', "$v;$v;semver('$y');semver('$y', $B);semver($S);$a"},
    // These rules exist so that kRulesSince138 can replace them.
    {'0', "$k"},
    {'%', "$c"},
    {'-', "$I"},
    {'*', "$a"},
};

// lib/cel follows Kubernetes 1.37. These rules leave out the values for which 1.38 gives other
// results, so that every function is still compared. tests/conformance/README.md lists the changes.
const std::map<char, std::string_view> kRulesSince138 = {
    // No quantity is written with 19 digits.
    {'0', "$4$_;$4$_;$4$_;$4$_;80Ti;1.5Ti;1Ei"},
    {'_', ";;;m;n;k;M;G;Ki;Mi;Gi;Gi;e3;e-2"},
    // A quantity is converted to a float only if that needs no rounding.
    {'%', "quantity('$#');quantity('$#').add($7);quantity('$#').sub(quantity('$#'))"},
    {'#', "0;1;80;-3;1024;123456789;40k;1.5k;0.25M;80G;1e3;1Ki;40Mi;80Gi;2Ti"},
    // The smallest int is not subtracted from a quantity.
    {'-', "cel.bind(n, $I, n == -9223372036854775808 ? 0 : n)"},
    // A macro does not iterate over an empty string.
    {'*', "cel.bind(s, $a, s == '' ? dyn('a') : s)"},
};

constexpr std::string_view kDomainComparison = "($@ $~ $@)";

class SelectorMaker {
 public:
  SelectorMaker(std::uint64_t seed, int minor) : random_(seed), minor_(minor) {}

  SelectorCase make() {
    made_.expression = expand("$^", 1 + static_cast<int>(below(3)));
    made_.driver = below(30) == 0 ? "nic.io" : "gpu.io";
    made_.device.allow_multiple_allocations = below(2) == 0;
    words_ = {made_.expression, made_.driver};
    addDomain(below(4) == 0 ? "gpu.io/" : "");
    if (below(10) != 0) addDomain("pci/");
    made_.question = question(made_.device.allow_multiple_allocations ? "shared" : "whole", words_);
    return made_;
  }

 private:
  std::size_t below(std::size_t limit) { return random_() % limit; }

  std::string expand(std::string_view text, int depth = 0) {
    std::string out;
    for (std::size_t i = 0; i < text.size(); ++i) {
      out += text[i] == '$' ? rule(text[++i], depth) : std::string(1, text[i]);
    }
    return out;
  }

  std::string rule(char name, int depth) {
    if (name >= 'A' && name <= 'Z' && (--depth < 0 || below(8) == 0)) name += 'a' - 'A';
    const bool is_replaced = minor_ >= 38 && kRulesSince138.contains(name);
    std::string_view rest = (is_replaced ? kRulesSince138 : kGrammar).at(name);
    for (std::size_t skip = below(std::ranges::count(rest, ';') + 1); skip > 0; --skip) {
      rest.remove_prefix(rest.find(';') + 1);
    }
    rest = rest.substr(0, rest.find(';'));
    // Since 1.38, comparing two domains can fail if an attribute has another type in each of them.
    if (minor_ >= 38 && rest == kDomainComparison) mixes_types_ = false;
    return expand(rest, depth);
  }

  void addDomain(const std::string& prefix) {
    using Type = kubeapi::DeviceAttribute::Type;
    const std::array names = {"healthy", "index", "model", "version", "mixed"};
    const std::array types = {Type::kBool, Type::kInt, Type::kString, Type::kVersion};
    const std::array type_names = {"bool", "int", "string", "version"};
    const auto add_value = [&](const std::string& name, std::size_t type,
                               const std::string& plural) {
      const std::string text =
          expand(std::array{below(2) == 0 ? "0" : "1", "$1", "$2", "$z"}[type]);
      words_.insert(words_.end(), {type_names[type] + plural, name, text});
      const bool number = type < 2;
      return kubeapi::DeviceAttribute::Item{types[type], number ? std::stoll(text) : 0,
                                            number ? "" : text};
    };
    for (std::size_t i = 0; i < names.size(); ++i) {
      if (below(20) == 0) continue;
      const bool has_random_type = mixes_types_ && (i == types.size() || below(20) == 0);
      const std::size_t type = has_random_type ? below(types.size()) : i % types.size();
      const auto value = add_value(prefix + names[i], type, "");
      made_.device.attributes.push_back({prefix + names[i], value.type, value.number, value.text});
    }
    for (std::size_t type = 0; type < types.size(); ++type) {
      kubeapi::DeviceAttribute list{prefix + type_names[type] + "s", Type::kList, 0, {}};
      for (std::size_t i = 1 + below(3); i > 0; --i)
        list.items.push_back(add_value(list.name.str(), type, "s"));
      made_.device.attributes.push_back(list);
    }
    for (const auto& [name, amount] : {std::pair{"memory", "$k"}, {"cores", "$0"}}) {
      if (below(20) == 0) continue;
      const std::string text = expand(amount);
      made_.device.capacity.push_back({prefix + name, *kubeapi::Quantity::parse(text), {}});
      words_.insert(words_.end(), {"capacity", prefix + name, text});
    }
  }

  std::mt19937_64 random_;
  int minor_;
  bool mixes_types_ = true;
  SelectorCase made_;
  std::vector<std::string> words_;
};

}  // namespace

SelectorCase selectorCase(std::uint64_t seed, int minor) {
  return SelectorMaker(seed, minor).make();
}

}  // namespace stowage::conformance
