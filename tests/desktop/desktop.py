"""A virtual desktop, operated as a user would: AT-SPI tells what is on the screen, and xdotool
moves the pointer and types. A process can start only one."""
import collections
import os
import re
import subprocess
import time

from gi.repository import GLib

WIDTH, HEIGHT = 1280, 800
PATIENCE = 180
CELLS_READ = 60  # of each table

# The bus names no services, so it starts nothing that would outlive the test.
SESSION_BUS = """<busconfig><type>session</type><listen>unix:runtime=yes</listen>
<policy context='default'><allow send_destination='*'/><allow receive_sender='*'/><allow own='*'/>
</policy></busconfig>"""

Control = collections.namedtuple("Control", "role name description enabled node")


def start_desktop(add_cleanup, home):
    """Programs started afterwards appear on the desktop, and keep their files in `home`."""
    def start(*command):
        process = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL,
                                   text=True)
        add_cleanup(process.stdout.close)
        add_cleanup(process.wait)
        add_cleanup(process.terminate)
        return lambda: process.stdout.readline().strip()

    (home / "bus.conf").write_text(SESSION_BUS)
    for name in ("HOME", "XDG_RUNTIME_DIR", "XDG_CONFIG_HOME", "XDG_DATA_HOME"):
        os.environ[name] = str(home)
    os.environ |= {"QT_QPA_PLATFORM": "xcb", "QT_LINUX_ACCESSIBILITY_ALWAYS_ON": "1",
                   "GSETTINGS_BACKEND": "memory", "ATSPI_DBUS_IMPLEMENTATION": "dbus-daemon"}
    os.environ.pop("AT_SPI_BUS_ADDRESS", None)
    os.environ["DISPLAY"] = ":" + start("Xvfb", "-displayfd", "1", "-nolisten", "tcp", "-noreset",
                                        "-screen", "0", f"{WIDTH + 2}x{HEIGHT + 30}x24")()
    start("openbox", "--sm-disable", "--startup", "echo ready")()
    os.environ["DBUS_SESSION_BUS_ADDRESS"] = start(
        "dbus-daemon", "--print-address", "--config-file", home / "bus.conf")()
    start("/usr/libexec/at-spi-bus-launcher", "--launch-immediately", "--a11y=1",
          "--screen-reader=1")
    until(lambda: subprocess.run(
        ["dbus-send", "--print-reply", "--dest=org.a11y.Bus", "/org/a11y/bus",
         "org.a11y.Bus.GetAddress"], capture_output=True).returncode == 0,
        lambda: "no accessibility bus")
    return Desktop()


def until(probe, complaint, patience=PATIENCE):
    deadline = time.monotonic() + patience
    while not (found := probe()):
        assert time.monotonic() < deadline, complaint()
        time.sleep(0.2)
    return found


def xdotool(*words):
    subprocess.run(["xdotool", *map(str, words)], check=True)


class Desktop:
    """A `name` is a regular expression that matches the beginning of a control's name."""

    def __init__(self):
        import pyatspi  # connects to the bus
        self.atspi = pyatspi
        self.patience = PATIENCE
        self.program = None  # a Popen whose exit ends every wait
        pyatspi.setTimeout(30_000, 30_000)

    def _below(self, node):
        try:
            states = node.getState()
            if not states.contains(self.atspi.STATE_SHOWING):
                return
            role = node.getRoleName()
            yield Control(role, node.name, node.description,
                          states.contains(self.atspi.STATE_ENABLED), node)
            count = node.childCount
            for index in range(min(count, CELLS_READ) if role == "table" else count):
                if (child := node.getChildAtIndex(index)) is not None:
                    yield from self._below(child)
        except GLib.Error:
            pass  # The control has been deleted meanwhile.

    def controls(self, within=None):
        """The visible ones. An open dialog hides the main window."""
        if within:
            yield from self._below(within.node)
            return
        try:
            windows = [window for program in self.atspi.Registry.getDesktop(0) if program
                       for window in program
                       if window and window.getState().contains(self.atspi.STATE_SHOWING)]
            dialogs = [one for one in windows if one.getRoleName() == "dialog"]
        except GLib.Error:
            return
        for window in dialogs or windows:
            yield from self._below(window)

    def screen(self):
        return "\n".join(f"{one.role}: {one.name} {one.description}"
                         for one in self.controls() if one.name)

    def wait(self, probe, what):
        def while_running():
            code = self.program and self.program.poll()
            assert code is None, f"the program has exited with {code}, while waiting for {what}"
            return probe()
        return until(while_running, lambda: f"timeout: {what}; the screen has\n{self.screen()}",
                     self.patience)

    def matching(self, name, role=None, within=None):
        return (one for one in self.controls(within)
                if one.enabled and role in (None, one.role) and re.match(name, one.name, re.S))

    def find(self, name, role=None, within=None):
        return self.wait(lambda: next(self.matching(name, role, within), None), name)

    def rows(self, table):
        parts = list(self.controls(self.find(table, "table")))
        width = sum(one.role == "table column header" for one in parts) or 1
        cells = [one.name for one in parts if one.role == "table cell"]
        return [cells[at:at + width] for at in range(0, len(cells), width)]

    def centre(self, control):
        box = control.node.queryComponent().getExtents(self.atspi.DESKTOP_COORDS)
        return box.x + box.width // 2, box.y + box.height // 2

    def click(self, name, role="push button", times=1, within=None):
        def point_at_it():
            """A new window or a message bar can still move the control."""
            try:
                control = self.find(name, role, within)
                place = self.centre(control)
                xdotool("mousemove", *place, "sleep", 0.3)
                return place == self.centre(control)
            except (GLib.Error, NotImplementedError):
                return False
        self.wait(point_at_it, f"{name} stays in place")
        xdotool("click", "--repeat", times, "--delay", 10, 1)

    def fill(self, field, text):
        def has_focus():
            self.click(field, "text")
            return self.find(field, "text").node.getState().contains(self.atspi.STATE_FOCUSED)
        self.wait(has_focus, f"the focus in {field}")
        self.press("ctrl+a")
        self.type(text)

    def choose(self, current, wanted):
        """A combo box has the name of its current item."""
        self.click(current, "combo box")
        self.press(wanted[0], "Return")
        self.find(wanted, "combo box")

    def drag(self, start, end):
        xdotool("mousemove", *start, "mousedown", 1)
        for step in range(1, 11):
            xdotool("mousemove", *(a + (b - a) * step // 10 for a, b in zip(start, end)),
                    "sleep", 0.05)
        xdotool("mouseup", 1)

    def press(self, *keys):
        xdotool("key", *keys)

    def type(self, text):
        xdotool("type", "--delay", 5, text)
