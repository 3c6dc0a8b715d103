#include "engine/forecast/predict/training/forecast_picture.h"

#include "engine/common/base/check.h"
#include "engine/common/model/plain_text.h"

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <iterator>

namespace foreshard {
namespace {

// Of the palette of Okabe and Ito, which colour-blind people tell apart; they also differ in
// lightness.
constexpr const char* kCame = "#222222";
constexpr const char* kForecast = "#d55e00";
constexpr const char* kBand = "#a6d3ee";

constexpr double kMargin = 16;
constexpr double kTop = 44;         // of the picture, for the legend
constexpr double kHead = 44;        // of a panel, for its title and score
constexpr double kFoot = 36;        // for the numbers below
constexpr double kLeft = 64;        // for those beside
constexpr double kEndOfPanel = 12;  // so that the last number below is whole

constexpr std::size_t kNewest = 200;

struct Size {
    double width = 0;
    double height = 0;
};

std::string number(double value, const char* format = "%.1f")
{
    char text[64];
    std::snprintf(text, sizeof text, format, value);
    return text;
}

// printable() leaves what XML may hold, but for the characters that mean something in it.
std::string escaped(const std::string& text)
{
    std::string result;
    for (const char c : printable(text)) {
        if (c == '&')
            result += "&amp;";
        else if (c == '<')
            result += "&lt;";
        else if (c == '>')
            result += "&gt;";
        else
            result += c;
    }
    return result;
}

std::string textAt(double x, double y, const std::string& text, const std::string& more = "")
{
    return "<text x=\"" + number(x) + "\" y=\"" + number(y) + "\"" + more + ">" + escaped(text)
           + "</text>\n";
}

// 1500 as 1.5k, where that is shorter: numbers beside an axis have little room.
std::string shortNumber(double value)
{
    struct Unit {
        double size;
        const char* name;
    };
    constexpr Unit kUnits[] = {{1e12, "T"}, {1e9, "G"}, {1e6, "M"}, {1e3, "k"}};
    const std::string whole = number(value, "%.9g");
    for (const Unit& unit : kUnits) {
        if (std::abs(value) < unit.size || std::abs(value) >= 1e15) continue;
        const std::string units = number(value / unit.size, "%.9g") + unit.name;
        return units.size() < whole.size() ? units : whole;
    }
    return whole;
}

// One end of an axis to the other, with round numbers between.
struct Axis {
    double low = 0;
    double high = 1;
    double step = 1;

    double share(double value) const { return std::clamp((value - low) / (high - low), 0.0, 1.0); }
    std::vector<double> marks() const
    {
        std::vector<double> result;
        for (double mark = std::ceil(low / step); mark * step <= high; ++mark)
            result.push_back(mark * step);
        return result;
    }
};

Axis axisOf(double low, double high, double marks)
{
    const double wanted = (high - low) / marks;
    const double power = std::pow(10, std::floor(std::log10(wanted)));
    const double digit = wanted / power;
    return {low, high, power * (digit <= 1 ? 1 : digit <= 2 ? 2 : digit <= 5 ? 5 : 10)};
}

// Of what came and p50. p90 is far above them after a jump and would leave little room for both.
Axis axisOfValues(const ForecastPanel& panel)
{
    const auto [least, most] = std::minmax_element(panel.came.begin(), panel.came.end());
    const auto [lowest, highest] =
        std::minmax_element(panel.said.p50.begin(), panel.said.p50.end());
    double low = std::min(*least, *lowest);
    double high = std::max(*most, *highest);
    // A load is seen as large or small beside none at all.
    if (*least >= 0 && low < high / 2) low = 0;
    const double size = std::max(std::abs(low), std::abs(high));
    const bool isConstant = high - low <= 1e-9 * size;
    const double room = !isConstant ? 0.05 * (high - low) : size > 0 ? 0.1 * size : 1;
    return axisOf(low == 0 ? 0 : low - room, high + room, 5);
}

// Of all values that share one column of pixels.
struct Column {
    double x = 0;
    double low = 0;
    double high = 0;
};

std::vector<Column> columnsOf(const std::vector<double>& values, double width)
{
    const std::size_t count = std::min(values.size(), static_cast<std::size_t>(width));
    const double step = count > 1 ? width / static_cast<double>(count - 1) : 0;
    std::vector<Column> columns;
    for (std::size_t i = 0; i < count; ++i) {
        const auto at = [&](std::size_t column) {
            return values.begin() + static_cast<std::ptrdiff_t>(values.size() * column / count);
        };
        const auto [low, high] = std::minmax_element(at(i), at(i + 1));
        columns.push_back({static_cast<double>(i) * step, *low, *high});
    }
    return columns;
}

class Plot {
public:
    Plot(const Axis& axis, const Size& size) : axis_(axis), size_(size) {}

    double y(double value) const { return size_.height * (1 - axis_.share(value)); }

    std::string line(const std::vector<double>& values, const char* colour, double width) const
    {
        std::string points;
        for (const Column& column : columnsOf(values, size_.width)) {
            points += point(column.x, column.low);
            if (column.high > column.low) points += point(column.x, column.high);
        }
        return "<polyline fill=\"none\" stroke=\"" + std::string(colour) + "\" stroke-width=\""
               + number(width) + "\" points=\"" + points + "\"/>\n";
    }

    std::string band(const ForecastBand& said) const
    {
        std::string points;
        for (const Column& column : columnsOf(said.p90, size_.width))
            points += point(column.x, column.high);
        const std::vector<Column> below = columnsOf(said.p10, size_.width);
        for (auto column = below.rbegin(); column != below.rend(); ++column)
            points += point(column->x, column->low);
        return "<polygon fill=\"" + std::string(kBand) + "\" points=\"" + points + "\"/>\n";
    }

private:
    std::string point(double x, double value) const
    {
        return number(x) + "," + number(y(value)) + " ";
    }

    Axis axis_;
    Size size_;
};

std::string grid(const Plot& plot, const Axis& values, const Axis& steps, const Size& size)
{
    const std::string bottom = number(size.height);
    std::string svg;
    for (const double mark : values.marks()) {
        const std::string y = number(plot.y(mark));
        svg += "<path stroke=\"#dddddd\" d=\"M0 " + y + "H" + number(size.width) + "\"/>\n";
        svg += textAt(-6, plot.y(mark) + 4, shortNumber(mark), " text-anchor=\"end\"");
    }
    for (const double mark : steps.marks()) {
        const double x = size.width * steps.share(mark);
        svg += "<path stroke=\"#777777\" d=\"M" + number(x) + " " + bottom + "v4\"/>\n";
        svg += textAt(x, size.height + 17, number(mark, "%.0f"), " text-anchor=\"middle\"");
    }
    return svg + "<path stroke=\"#777777\" d=\"M0 " + bottom + "H" + number(size.width) + "\"/>\n";
}

// So much of a bold text as there is room for.
std::string fitted(const std::string& text, double width)
{
    std::string shown = printable(text);
    auto most = static_cast<std::size_t>(width / 8.5);
    if (shown.size() <= most) return shown;
    while ((static_cast<unsigned char>(shown[most]) & 0xC0U) == 0x80U)  // within a character
        --most;
    return shown.substr(0, most) + "...";
}

std::string panelAt(double x, double y, const ForecastPanel& panel, const Size& size)
{
    FS_CHECK(!panel.came.empty() && panel.said.p50.size() == panel.came.size());
    const Size inner{size.width - kLeft - kEndOfPanel, size.height - kHead - kFoot};
    const Axis values = axisOfValues(panel);
    const auto first = static_cast<double>(panel.first);
    const Axis steps =
        axisOf(first, first + std::max(1.0, static_cast<double>(panel.came.size() - 1)), 5);
    const Plot plot(values, inner);
    return "<g transform=\"translate(" + number(x) + " " + number(y) + ")\">\n"
           + textAt(kLeft, 14, fitted(panel.title, inner.width),
                    " font-size=\"14\" font-weight=\"bold\"")
           + textAt(kLeft, 31, panel.score) + "<g transform=\"translate(" + number(kLeft) + " "
           + number(kHead) + ")\">\n" + grid(plot, values, steps, inner) + plot.band(panel.said)
           + plot.line(panel.came, kCame, 1) + plot.line(panel.said.p50, kForecast, 1)
           + "</g>\n</g>\n";
}

// Of a long series a forecast for the next value cannot be told from what came.
ForecastPanel newestOf(const ForecastPanel& panel)
{
    const std::size_t left = panel.came.size() - kNewest;
    const auto from = [left](const std::vector<double>& values) {
        return std::vector<double>(values.begin() + static_cast<std::ptrdiff_t>(left),
                                   values.end());
    };
    return {"The last " + std::to_string(kNewest) + " values of it",
            "",
            panel.first + left,
            from(panel.came),
            {from(panel.said.p10), from(panel.said.p50), from(panel.said.p90)}};
}

std::string legend()
{
    struct Entry {
        const char* colour;
        double thick;
        const char* name;
    };
    constexpr Entry kEntries[] = {{kCame, 2, "actual"},
                                  {kForecast, 2, "forecast (p50)"},
                                  {kBand, 12, "p10 to p90: 8 of 10 values should lie here"}};
    std::string svg;
    double x = kMargin + kLeft;
    for (const Entry& entry : kEntries) {
        svg += "<path stroke=\"" + std::string(entry.colour) + "\" stroke-width=\""
               + number(entry.thick) + "\" d=\"M" + number(x) + " 20h24\"/>\n";
        svg += textAt(x + 30, 24, entry.name);
        x += 150;
    }
    return svg;
}

std::string drawn(const std::vector<ForecastPanel>& panels, std::size_t columns)
{
    const std::size_t shown = std::min(panels.size(), kPanelsMax);
    const Size panel = columns > 1 ? Size{560, 250} : Size{960, 320};
    const auto rows = static_cast<double>((shown + columns - 1) / columns);
    const double width = 2 * kMargin + static_cast<double>(columns) * panel.width;
    const double bottom = kTop + rows * panel.height;
    const std::string size = number(width) + " " + number(bottom + 24);
    std::string svg = "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 " + size
                      + "\" width=\"" + number(width) + "\" height=\"" + number(bottom + 24)
                      + "\" font-family=\"sans-serif\" font-size=\"12\" fill=\"#222222\">\n"
                      + "<rect width=\"100%\" height=\"100%\" fill=\"#ffffff\"/>\n" + legend();
    for (std::size_t i = 0; i < shown; ++i)
        svg += panelAt(kMargin + static_cast<double>(i % columns) * panel.width,
                       kTop + static_cast<double>(i / columns) * panel.height, panels[i], panel);
    std::string below = "Below each panel: the number of the value in its trace.";
    if (panels.size() > shown)
        below += " Not shown: " + std::to_string(panels.size() - shown) + " more traces.";
    return svg + textAt(kMargin + kLeft, bottom + 8, below) + "</svg>\n";
}

}  // namespace

std::string forecastPicture(const std::vector<ForecastPanel>& panels)
{
    if (panels.size() == 1 && panels.front().came.size() > 2 * kNewest)
        return drawn({panels.front(), newestOf(panels.front())}, 1);
    return drawn(panels, panels.size() > 1 ? 2 : 1);
}

}  // namespace foreshard
