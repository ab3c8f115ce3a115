"""Bar charts and curves as SVG files, without anything but Python."""

import math
from xml.sax.saxutils import escape

COLOURS = ["#2f6f9f", "#d98c3f", "#5f9f4f", "#a05195", "#888888", "#c05050"]
ROW, GAP, LEFT, WIDTH, TOP = 13, 9, 210, 460, 62
# Of a panel of curves.
CURVE_LEFT, CURVE_WIDTH, CURVE_HEIGHT, CURVE_BELOW = 60, 420, 230, 62
DASHES = ["", "6 3", "2 3"]


def bars(path, title, subtitle, panels, is_logarithmic=False, columns=3):
    """Panels, `columns` of them beside each other, each (heading, mark, rows); a row is (label, [(series, median, least, greatest)]). The
    bars are horizontal, a thin line spans least to greatest, and `mark` is drawn from top to bottom: the ratio at which both are equal. A
    logarithmic scale, for what spans magnitudes, begins at the power of ten below the least, and has a line at each."""
    series = []
    for _, _, rows in panels:
        for _, values in rows:
            series += [value[0] for value in values if value[0] not in series]
    heights = [sum(len(values) * ROW + GAP for _, values in rows) for _, _, rows in panels]
    width = min(len(panels), columns) * (LEFT + WIDTH) + 20
    out, top = [], TOP
    for first in range(0, len(panels), columns):
        for number, (heading, mark, rows) in enumerate(panels[first:first + columns]):
            out += panel(number * (LEFT + WIDTH), top, heading, mark, rows, series, is_logarithmic)
        top += max(heights[first:first + columns]) + 46
    write(path, title, subtitle, width, top, out, [(name, COLOURS[i % len(COLOURS)], "", 10) for i, name in enumerate(series)])


def write(path, title, subtitle, width, height, drawn, legend):
    """The legend is (name, colour, dash, width), and stands above `height`."""
    out = ['<svg xmlns="http://www.w3.org/2000/svg" width="%d" height="%d" viewBox="0 0 %d %d" font-family="sans-serif" font-size="11">'
           % (width, height, width, height), '<rect width="100%" height="100%" fill="white"/>',
           '<text x="10" y="20" font-size="15" font-weight="bold">%s</text>' % escape(title),
           '<text x="10" y="37" fill="#555">%s</text>' % escape(subtitle)] + drawn
    x = 10
    for name, colour, dash, stroke in legend:
        out.append('<line x1="%d" y1="%d" x2="%d" y2="%d" stroke="%s" stroke-width="%d" stroke-dasharray="%s"/>'
                   % (x, height - 13, x + 20, height - 13, colour, stroke, dash or "none"))
        out.append('<text x="%d" y="%d">%s</text>' % (x + 24, height - 9, escape(name)))
        x += 44 + 7 * len(name)
    out.append("</svg>")
    with open(path, "w") as file:
        file.write("\n".join(out) + "\n")


def panel(x, top, heading, mark, rows, series, is_logarithmic):
    numbers = [number for _, values in rows for value in values for number in value[1:]]
    greatest = max(numbers + [mark or 0, 1e-9])
    lowest = math.floor(math.log10(max(1e-9, min(numbers, default=1))))
    room = WIDTH - 60

    def along(value):
        if not is_logarithmic:
            return room * value / greatest
        return room * max(0, math.log10(max(value, 1e-9)) - lowest) / max(1, math.log10(greatest) - lowest)

    left = x + LEFT
    out = ['<text x="%d" y="%d" font-weight="bold">%s</text>' % (left, top - 8, escape(heading))]
    bottom = top + sum(len(values) * ROW + GAP for _, values in rows)
    if is_logarithmic:
        for power in range(lowest, math.floor(math.log10(greatest)) + 1):
            at = left + along(10 ** power)
            out.append('<line x1="%.1f" y1="%d" x2="%.1f" y2="%d" stroke="#ddd"/>' % (at, top, at, bottom))
            out.append('<text x="%.1f" y="%d" fill="#555" text-anchor="middle">%g</text>' % (at, bottom + 8, 10 ** power))
    y = top
    for label, values in rows:
        out.append('<text x="%d" y="%.1f" text-anchor="end">%s</text>' % (left - 6, y + len(values) * ROW / 2 + 4, escape(label)))
        for name, median, least, most in values:
            colour = COLOURS[series.index(name) % len(COLOURS)]
            out.append('<rect x="%d" y="%d" width="%.1f" height="%d" fill="%s"/>' % (left, y, along(median), ROW - 2, colour))
            middle = y + (ROW - 2) / 2
            out.append('<line x1="%.1f" y1="%.1f" x2="%.1f" y2="%.1f" stroke="black"/>'
                       % (left + along(least), middle, left + along(most), middle))
            out.append('<text x="%.1f" y="%d">%s</text>' % (left + along(most) + 5, y + ROW - 4, short(median)))
            y += ROW
        y += GAP
    if mark is not None:
        out.append('<line x1="%.1f" y1="%d" x2="%.1f" y2="%d" stroke="#b00" stroke-dasharray="3 3"/>'
                   % (left + along(mark), top - 3, left + along(mark), y))
    return out


def curves(path, title, subtitle, panels, columns=2):
    """Panels, each (heading, what stands below, the labels there, series); a series is (name, colour, dash, points), with a point
    (median, least, greatest) or None for each label. Labels are at equal distances; upwards the scale is logarithmic."""
    width = min(len(panels), columns) * (CURVE_LEFT + CURVE_WIDTH) + 20
    out, legend = [], []
    for number, (heading, below, labels, series) in enumerate(panels):
        x, y = number % columns * (CURVE_LEFT + CURVE_WIDTH), TOP + number // columns * (CURVE_HEIGHT + CURVE_BELOW)
        out += curves_panel(x + CURVE_LEFT, y, heading, below, labels, series)
        legend += [one[:3] for one in series if one[:3] not in legend]
    rows = (len(panels) + columns - 1) // columns
    write(path, title, subtitle, width, TOP + rows * (CURVE_HEIGHT + CURVE_BELOW) + 14,
          out, [(name, COLOURS[colour], DASHES[dash], 2) for name, colour, dash in legend])


def curves_panel(left, top, heading, below, labels, series):
    values = [max(value, 1e-6) for _, _, _, points in series for point in points if point for value in point]
    powers = [10.0 ** power for power in range(-6, 10)]
    ticks = [digit * power for power in powers for digit in (1, 2, 5)]
    least, most = min(values, default=1), max(values, default=1)
    low = max((tick for tick in ticks if tick <= least), default=least)
    high = min((tick for tick in ticks if tick >= most and tick > low), default=most * 2)
    bottom = top + CURVE_HEIGHT

    def up(value):
        return bottom - CURVE_HEIGHT * math.log(max(value, 1e-6) / low) / math.log(high / low)

    def along(i):
        return left + 20 + (CURVE_WIDTH - 60) * i / max(1, len(labels) - 1)

    out = ['<text x="%d" y="%d" font-weight="bold">%s</text>' % (left, top - 8, escape(heading)),
           '<text x="%d" y="%d" text-anchor="middle" fill="#555">%s</text>' % (left + CURVE_WIDTH / 2 - 10, bottom + 32, escape(below))]
    shown = [tick for tick in ticks if low <= tick <= high]
    if len(shown) > 12:
        shown = [tick for tick in shown if tick in powers]
    for tick in shown:
        out.append('<line x1="%d" y1="%.1f" x2="%d" y2="%.1f" stroke="#ddd"/>' % (left, up(tick), left + CURVE_WIDTH - 20, up(tick)))
        out.append('<text x="%d" y="%.1f" text-anchor="end">%s</text>' % (left - 4, up(tick) + 4, magnitude(tick)))
    for i, label in enumerate(labels):
        out.append('<text x="%.1f" y="%d" text-anchor="middle">%s</text>' % (along(i), bottom + 16, escape(label)))
    for _, colour, dash, points in series:
        there = [(along(i), point) for i, point in enumerate(points) if point]
        out.append('<polyline fill="none" stroke="%s" stroke-width="1.6" stroke-dasharray="%s" points="%s"/>'
                   % (COLOURS[colour], DASHES[dash] or "none", " ".join("%.1f,%.1f" % (x, up(point[0])) for x, point in there)))
        for x, (median, lower, upper) in there:
            out.append('<circle cx="%.1f" cy="%.1f" r="2.5" fill="%s"/>' % (x, up(median), COLOURS[colour]))
            out.append('<line x1="%.1f" y1="%.1f" x2="%.1f" y2="%.1f" stroke="%s"/>' % (x, up(lower), x, up(upper), COLOURS[colour]))
    return out


def magnitude(value):
    return "%gM" % (value / 1e6) if value >= 1e6 else "%gk" % (value / 1e3) if value >= 1e3 else "%g" % value


def short(value):
    return "%.2f" % value if value < 100 else "%.0f" % value
