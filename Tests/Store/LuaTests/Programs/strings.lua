-- The string library at its limits.
for _, i in ipairs({-100, -6, -5, -1, 0, 1, 3, 5, 6, 100}) do
  for _, j in ipairs({-100, -5, -2, 0, 2, 5, 100}) do print(i, j, ("hello"):sub(i, j), ("hello"):byte(i, j)) end
  print(("hello"):sub(i), ("hello"):byte(i), ("hello"):find("l", i), ("hello"):find("l", i, true), ("hello"):find("", i))
end
print(("x"):rep(0), ("x"):rep(-1), ("ab"):rep(3), ("").rep("", 100), #("\0a"):rep(5))
print(string.char(), string.char(0, 255, 65):byte(1, -1)) print(pcall(string.char, -1)) print(pcall(string.char, 1, 300))
print(("a\0b"):len(), ("a\0b"):upper():byte(1, 3), ("a\0b") < ("a\0c"), ("a\0b") == ("a\0b"), ("a\0c"):find("\0c", 1, true), ("ABCxyz\200"):lower(), ("ABCxyz"):upper())
print("10" + 1, "0x10" + 0, " 5 " * 2, 10 .. "", "3" ^ 2, -"2", "1e1" % 3, 1 == "1", "a" .. 1.5 .. 2)
for _, s in ipairs({"", " ", "1", " 1 ", "1 2", "0x", "0xg", "0x1F", "1e5", "1e", ".5", "5.", ".", "-1", "- 1", "+1", "1.2.3", "inf", "nan", "0x1p4", "1_0", "1\0", "\t\n7\r"}) do print(s, tonumber(s)) end
for _, c in ipairs({{"10", 2}, {"ff", 16}, {"0xff", 16}, {"zz", 36}, {"8", 8}, {"-7", 8}, {" 11 ", 2}, {"", 10}, {"", 16}, {"12", 10}, {"1.5", 10}, {"1.5", 16}, {"ffffffffffffffffff", 16}}) do print(c[1], c[2], tonumber(c[1], c[2])) end
-- format
for _, f in ipairs({"%d", "%5d", "%-5d|", "%05d", "%+d", "% d", "%.3d", "%x", "%X", "%#x", "%o", "%u", "%i", "%c", "%e", "%E", "%.0f", "%.3f", "%10.2f", "%g", "%G", "%.20g", "%#.3g", "%s", "%5s", "%-5s|", "%.1s", "%q"}) do
  print(f, pcall(string.format, f, 65)) print(f, pcall(string.format, f, "12"))
  local succeeded, negative = pcall(string.format, f, -3.7)
  if isX86 or not f:find("[xXou]") then print(f, succeeded, negative) end
end
print(pcall(string.format, "%d", 2^53), pcall(string.format, "%d", -2^53), pcall(string.format, "%.14g", 0.1), pcall(string.format, "%5.1f|%-8.3f|", 2.25, 1/3), pcall(string.format, "%f", 1e15))
print(string.format("%s %s", "a\0b", ("y"):rep(120)), string.format("%%"), string.format("%c%c%c", 72, 0, 105), string.format("%10.4s|", "abcdefgh"), string.format("%q", "\r\n\0\"\\x\1"))
for _, f in ipairs({"%", "%y", "%10", "%123d", "%.123d", "%-+ #0-d", "%--d", "%ll", "%5%", "abc%"}) do print(f, pcall(string.format, f, 1)) end
print(pcall(string.format, "%s")) print(pcall(string.format, "%s", nil)) print(pcall(string.format, "%s", {})) print(pcall(string.format, "%d", {})) print(pcall(string.format, "%d %d", 1))
-- numbers as text
for _, n in ipairs({0, 1, -1, 0.1, 1/3, 1e15, 1e14, 99999999999999, 123456789012345, 1e100, 1e-5, 1e-4, 123.456, 2^31, 2^53, -2^63, 1.5e300 * 1e10, 100, 1e2, 3.14159265358979}) do print(n, n .. "", #tostring(n)) end
