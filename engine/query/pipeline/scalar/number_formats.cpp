// to_char() of a number, and to_number(). The rules are those of PostgreSQL's formatting.c, in the
// locale C.
#include "engine/query/pipeline/scalar/function_table.h"
#include "engine/query/pipeline/scalar/numeric_functions.h"
#include "engine/query/pipeline/scalar/text/unicode_text.h"
#include "engine/query/pipeline/scalar/time_fields.h"

#include <algorithm>
#include <charconv>
#include <limits>

namespace foreshard::sql {
namespace {

struct NumberFormat {
    struct Part {
        BytesView word;  // in upper case; empty for a literal
        Bytes text;      // as written
    };

    static Result<NumberFormat> parse(BytesView pattern);
    Status add(BytesView word);
    bool has(BytesView word) const { return std::ranges::count(words, word) > 0; }

    std::vector<Part> parts;
    std::vector<BytesView> words;  // each once
    // The digits before the point, after it, and after V.
    std::int64_t whole = 0;
    std::int64_t places = 0;
    std::int64_t shift = 0;
    // Among the digits: the index of the first 0 before the point, and the end of the last 0.
    std::optional<std::int64_t> firstZero;
    std::int64_t zerosEnd = 0;
    std::int64_t digitsBeforeSign = -1;  // of an S before the point
};

Status NumberFormat::add(BytesView word)
{
    const auto wrong = [](const std::string& problem) {
        return Error{Errc::kInvalid,
                     "the format has " + problem + ": write it like FM999,990.00 or S999.9"};
    };
    const bool isDigit = word == "9" || word == "0";
    const bool hasOwnSign = has("MI") || has("PL") || has("SG");
    const bool isOwnSign = word == "MI" || word == "PL" || word == "SG";
    if (has("EEEE")) return wrong("a part after EEEE");
    if (isDigit && has("PR")) return wrong("a digit after PR");
    if ((word == "." || word == "V") && (has(".") || (has("V") && word == ".")))
        return wrong("more than one point or V");
    if (((word == "S" || word == "PR") && (has("S") || hasOwnSign)) || (word == "S" && has("PR"))
        || (isOwnSign && has("S")))
        return wrong("two kinds of sign");
    if (word == "EEEE"
        && (hasOwnSign || has("FM") || has("S") || has("PR") || has("V") || has("RN") || has("B")))
        return wrong("EEEE with more than digits and a point");
    if (word == "0" && !firstZero && !has(".")) firstZero = whole;
    if (isDigit) ++(word == "9" && has("V") ? shift : has(".") ? places : whole);
    if (word == "0") zerosEnd = whole + places;
    if (word == "S" && !has(".")) digitsBeforeSign = whole;
    if (!has(word)) words.push_back(word);
    return {};
}

Result<NumberFormat> NumberFormat::parse(BytesView pattern)
{
    static constexpr BytesView kNumberWords[] = {"9",  "0",  ".",  ",",  "EEEE", "FM", "MI",
                                                 "PL", "PR", "RN", "SG", "SP",   "TH", "B",
                                                 "C",  "D",  "G",  "L",  "S",    "V"};
    if (std::ssize(pattern) > Numeric::kDigitsMax)
        return Error{Errc::kInvalid, "the format has more than 1000 bytes: shorten it"};
    NumberFormat format;
    for (bool isQuoted = false; !pattern.empty();) {
        const auto* const found = std::ranges::find_if(kNumberWords, [pattern](BytesView word) {
            Bytes lower;
            unicode::appendInCase(lower, word, unicode::LetterCase::kLower);
            return pattern.starts_with(word) || pattern.starts_with(lower);
        });
        if (!isQuoted && found != std::end(kNumberWords)) {
            const BytesView word = *found == "D" ? "." : *found == "G" ? "," : *found;
            FS_TRY_STATUS(format.add(word));
            format.parts.push_back({word, Bytes(pattern.substr(0, found->size()))});
            pattern.remove_prefix(found->size());
        } else if (pattern[0] == '"') {
            isQuoted = !isQuoted;
            pattern.remove_prefix(1);
        } else {
            if (pattern[0] == '\\' && pattern.size() > 1 && (isQuoted || pattern[1] == '"'))
                pattern.remove_prefix(1);
            format.parts.push_back({{}, Bytes(unicode::takeFirst(pattern))});
        }
    }
    return format;
}

// Places the characters of a rounded number, such as "-12.50", in a format.
class NumberWriter {
public:
    NumberWriter(const NumberFormat& format, BytesView number, std::int64_t places)
        : format_(format),
          isNegative_(number.starts_with('-')),
          digits_(number.substr(isNegative_ ? 1 : 0)),
          fills_(!format.has("FM")),
          places_(places)
    {
        const std::int64_t whole = format.whole + format.shift;
        blanks_ = whole - static_cast<std::int64_t>(std::min(digits_.find('.'), digits_.size()));
        if (blanks_ < 0) digits_ = Bytes(sizeOf(whole), '#') + '.' + Bytes(sizeOf(places), '#');
        blanks_ = std::max<std::int64_t>(blanks_, 0);
        isSignDone_ = format.has("MI") || format.has("SG")
                      || (!format.has("PL") && !isNegative_ && !fills_ && !format.has("S"));
        hasBrackets_ = format.has("PR") && (isNegative_ || fills_);
        isSignFirst_ = format.digitsBeforeSign >= 0 && format.digitsBeforeSign != whole;
        end_ = whole + places - (isSignDone_ && blanks_ == 0 ? 1 : 0) + (format.has(".") ? 1 : 0);
        if (fills_ || !format.has(".") || digits_.find('.') == Bytes::npos) return;
        lastShown_ = std::clamp(format.zerosEnd - blanks_,
                                static_cast<std::int64_t>(digits_.find_last_not_of('0')),
                                std::ssize(digits_) - 1);
    }

    Bytes text()
    {
        for (const auto& [word, written] : format_.parts) {
            const BytesView blank = fills_ ? " " : "";
            if (word.empty()) out_ += written;
            if (word == "9" || word == "0" || word == ".") writePosition(word == "0");
            if (word == ",") out_ += isInNumber_ ? "," : blank;
            if (word == "L") out_ += ' ';
            if (word == "MI") out_ += isNegative_ ? "-" : blank;
            if (word == "PL") out_ += isNegative_ ? blank : "+";
            if (word == "SG") out_ += sign();
            if (word == "TH" && !isNegative_ && !format_.has(".") && digits_.back() != '.')
                unicode::appendInCase(
                    out_, ordinalSuffix(digits_),
                    written == "TH" ? unicode::LetterCase::kUpper : unicode::LetterCase::kLower);
        }
        return out_.substr(0, out_.find('\0'));
    }

private:
    static std::size_t sizeOf(std::int64_t count) { return static_cast<std::size_t>(count); }
    char sign() const { return isNegative_ ? '-' : '+'; }
    bool endsAtPoint() const { return lastShown_ && digits_[sizeOf(*lastShown_)] == '.'; }
    // The zero of 0.5, which only a 0 in the format shows.
    bool isAtOptionalZero() const
    {
        return !format_.firstZero && next_ == 0 && digits_[0] == '0' && places_ != 0;
    }

    void writeLeadingSign()
    {
        if (format_.has("S") && !isSignFirst_) return;
        isSignDone_ = true;
        if (format_.has("S"))
            out_ += sign();
        else if (isNegative_)
            out_ += hasBrackets_ ? '<' : '-';
        else if (fills_)
            out_ += ' ';
    }

    void writeDigit(bool isForced)
    {
        // A double may have fewer places than the format. The text then ends here.
        const char digit = digits_[sizeOf(next_)];
        if (digit == '.') {
            out_ += digit;
        } else if (isAtOptionalZero()) {
            out_ += fills_ ? " " : endsAtPoint() ? "0" : "";
        } else if (isForced || next_ <= lastShown_.value_or(INT64_MAX)) {
            out_ += digit;
            isInNumber_ = true;
        }
        if (digit != '\0') ++next_;
    }

    void writePosition(bool isForced)
    {
        isInNumber_ = false;
        if (!isSignDone_ && (position_ >= blanks_ || position_ == format_.firstZero)
            && (!isAtOptionalZero() || endsAtPoint()))
            writeLeadingSign();
        if (position_ >= blanks_) {
            writeDigit(isForced);
        } else {
            isInNumber_ = position_ >= format_.firstZero.value_or(INT64_MAX);
            out_ += isInNumber_ ? "0" : fills_ ? " " : "";
        }
        if (++position_ != end_ || lastShown_ == next_) return;
        if (isSignDone_ && hasBrackets_)
            out_ += isNegative_ ? '>' : ' ';
        else if (format_.has("S") && !isSignFirst_)
            out_ += sign();
    }

    const NumberFormat& format_;
    bool isNegative_;
    Bytes digits_;  // with the point
    bool fills_;
    std::int64_t places_;
    std::int64_t blanks_ = 0;  // positions before the first digit
    std::int64_t end_ = 0;     // of the positions
    bool isSignDone_ = false;
    bool hasBrackets_ = false;
    bool isSignFirst_ = false;
    std::optional<std::int64_t> lastShown_;  // of digits_; later zeros are dropped
    std::int64_t position_ = 0;
    std::int64_t next_ = 0;  // of digits_
    bool isInNumber_ = false;
    Bytes out_;
};

Bytes romanText(const NumberFormat& format, std::int64_t number)
{
    const Bytes numeral = number < 1 || number > 3999 ? Bytes(15, '#') : romanNumeral(number);
    Bytes out;
    for (const auto& [word, written] : format.parts) {
        if (word.empty()) out += written;
        if (word != "RN") continue;
        out.append(format.has("FM") ? 0 : 15 - numeral.size(), ' ');
        unicode::appendInCase(
            out, numeral,
            written == word ? unicode::LetterCase::kUpper : unicode::LetterCase::kLower);
    }
    return out;
}

Bytes scientificText(const Numeric& number, std::int64_t places)
{
    const std::int64_t exponent =
        number.digits.sign() == 0 ? 0 : std::ssize(number.digits.digits()) - 1 - number.scale;
    Bytes out = number.digits.sign() < 0 ? "" : " ";
    out += Numeric{number.digits, number.scale + exponent}.rescaled(places).text();
    appendPadded(out += exponent < 0 ? "e-" : "e+", std::abs(exponent), 2);
    return out;
}

Bytes exactNumberText(const NumberFormat& format, const Numeric& number)
{
    if (format.has("RN")) return romanText(format, number.rescaled(0).digits.cell().value_or(0));
    if (format.has("EEEE")) return scientificText(number, format.places);
    const Numeric shifted = number * Numeric{BigInteger::tenTo(format.shift)};
    return NumberWriter(format, shifted.rescaled(format.places).text(), format.places).text();
}

Bytes printedDouble(double number, std::chars_format form, std::int64_t places)
{
    constexpr std::int64_t kWholeCharactersMax = 320;
    Bytes text(static_cast<std::size_t>(kWholeCharactersMax + places), '\0');
    char* const begin = text.data();
    return {begin,
            std::to_chars(begin, begin + text.size(), number, form, static_cast<int>(places)).ptr};
}

// The third argument is the number of digits that the type always holds.
BytesView doubleNumberText(const NumberFormat& format, KernelCall& c)
{
    using enum std::chars_format;
    double number = c.number(0);
    if (format.has("RN"))
        return c.context.keep(romanText(format, std::lrint(std::clamp(number, 0.0, 1e6))));
    if (format.has("EEEE"))
        return c.context.keep((number < 0 ? "" : " ")
                              + printedDouble(number, scientific, format.places));
    number *= std::pow(10.0, static_cast<double>(format.shift));
    if (c.cell(2) == std::numeric_limits<float>::digits10)
        number = static_cast<double>(static_cast<float>(number));
    if (!std::isfinite(number)) return c.failText("the result is out of range");
    const std::int64_t whole = std::ssize(printedDouble(std::abs(number), fixed, 0));
    const auto places = std::clamp<std::int64_t>(c.cell(2) - whole, 0, format.places);
    return c.context.keep(
        NumberWriter(format, printedDouble(number, fixed, places), places).text());
}

Result<Kernel> prepareNumberText(const Scalar& call)
{
    FS_TRY(const NumberFormat format, NumberFormat::parse(call.arguments[1].text));
    const auto isRomanPart = [](BytesView word) { return word == "RN" || word == "FM"; };
    if (format.has("RN") && !std::ranges::all_of(format.words, isRomanPart))
        return Error{Errc::kInvalid, "the format has RN with other parts: write RN or FMRN"};
    return Kernel([format](KernelCall& c) {
        c.forEachRow([&] {
            if (c.has(2)) return doubleNumberText(format, c);
            return c.context.keep(exactNumberText(format, numericAt(c.in[0], c.row)));
        });
    });
}

// Each part of the format takes about one character of the text.
class NumberReader {
public:
    NumberReader(const NumberFormat& format, BytesView text) : format_(format), rest_(text) {}

    // Nothing: there is no digit, or there are more than the format has.
    std::optional<Bytes> read()
    {
        for (const auto& [word, written] : format_.parts) {
            if (rest_.empty()) break;
            if (word.empty()) unicode::takeFirst(rest_);
            if (word == "9" || word == "0" || word == ".") readPosition(word == ".");
            if (word == "," && !format_.has("FM")) accept(",");
            if (word == "L") skipText(1);
            if (word == "TH" && !format_.has(".")) skipText(2);
            if (word != "MI" && word != "PL" && word != "SG") continue;
            if (const char sign = accept(word == "MI" ? "-" : word == "PL" ? "+" : "+-"))
                sign_ = sign;
            else
                skipText(1);
        }
        const auto whole = std::ssize(whole_.erase(0, whole_.find_first_not_of('0')));
        if (!hasDigits_ || whole > format_.whole) return std::nullopt;
        return (sign_ == '-' || sign_ == '<' ? "-0" : "0") + whole_ + '.' + places_ + '0';
    }

private:
    // Returns the character, or 0.
    char accept(BytesView characters)
    {
        return rest_.find_first_of(characters) == 0 ? unicode::takeFirst(rest_)[0] : '\0';
    }

    void skipText(int count)
    {
        while (count-- > 0 && !rest_.empty() && rest_.find_first_of("0123456789.,+-") != 0)
            unicode::takeFirst(rest_);
    }

    void readPosition(bool isPoint)
    {
        accept(" ");
        if (sign_ == 0 && !isPoint && !hasDigits_) sign_ = accept(format_.has("PR") ? "+-<" : "+-");
        if (rest_.empty()) return;
        const char c = rest_[0];
        rest_.remove_prefix(1);
        const bool isDigit = c >= '0' && c <= '9';
        if (isDigit && hasPoint_ && std::ssize(places_) == format_.places) return;
        const bool isRead = isDigit || (c == '.' && format_.has(".") && !hasPoint_);
        if (isDigit) (hasPoint_ ? places_ : whole_) += c;
        hasPoint_ = hasPoint_ || (isRead && !isDigit);
        hasDigits_ = hasDigits_ || isDigit;
        if (sign_ != 0 || !hasDigits_) return;
        const bool hasOwnSign = format_.has("MI") || format_.has("PL") || format_.has("SG");
        if (isRead && format_.has("S")) sign_ = accept("+-");
        if (hasOwnSign && (c == '-' || c == '+')) sign_ = c;
    }

    const NumberFormat& format_;
    BytesView rest_;
    char sign_ = 0;
    Bytes whole_;
    Bytes places_;
    bool hasDigits_ = false;
    bool hasPoint_ = false;
};

Result<Kernel> prepareNumberParse(const Scalar& call)
{
    FS_TRY(const NumberFormat format, NumberFormat::parse(call.arguments[1].text));
    if (format.has("V") || format.has("RN") || format.has("EEEE"))
        return Error{Errc::kInvalid, "V, RN and EEEE cannot be read: remove them, or use CAST"};
    return Kernel([format](KernelCall& c) {
        c.forEachRow([&] {
            if (format.parts.empty()) return kNullText;
            const std::optional<Bytes> number = NumberReader(format, c.text(0)).read();
            return number ? c.context.keep(*number)
                          : c.failText("is not a number in this format", c.text(0));
        });
    });
}

}  // namespace

void addNumberFormats(FunctionTable& table)
{
    table.add("$to_char(NUMERIC, TEXT!) TEXT", prepareNumberText);
    table.add("$to_char(DOUBLE, TEXT!, BIGINT) TEXT", prepareNumberText);
    table.add("$to_number(TEXT, TEXT!) TEXT", prepareNumberParse);
}

}  // namespace foreshard::sql
