// Finds symbols of the running program, and identifies its functions. On Darwin, `dladdr` knows all symbols. For ELF it
// only knows the exported ones, so the symbol table is read from the file.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdlib.h>
#include <string.h>

#include "CTernSystem.h"

static uint64_t mix(uint64_t hash, const void *bytes, size_t count) {
  for (size_t i = 0; i < count; i++) hash = (hash ^ ((const uint8_t *)bytes)[i]) * 0x100000001b3;
  return hash;
}

// Part of the Swift runtime. Without a buffer, it allocates the result.
extern char *swift_demangle(const char *name, size_t length, char *buffer, size_t *capacity, uint32_t flags);

// The caller frees the result. The compiler may append a suffix such as `.1` to a local symbol.
static char *demangled(const char *symbol) {
  return symbol ? swift_demangle(symbol, strcspn(symbol, "."), NULL, NULL, 0) : NULL;
}

// The symbol that the dynamic loader knows at exactly this address. The caller frees the result.
static char *loader_symbol(uintptr_t address) {
  Dl_info info;
  if (!dladdr((const void *)address, &info) || (uintptr_t)info.dli_saddr != address) return NULL;
  return demangled(info.dli_sname);
}

// The target of a function that only forwards to another one; 0 for any other function. In a whole-module build, a key path reaches a
// getter in another file through such a thunk, which has no symbol. No byte is read after the first one that does not match.
static uintptr_t forwarded(uintptr_t address) {
#if defined(__x86_64__)
  const uint8_t *code = (const uint8_t *)address;
  // push %rbp; mov %rsp, %rbp; and perhaps pop %rbp
  if (code[0] == 0x55 && code[1] == 0x48 && code[2] == 0x89 && code[3] == 0xe5) code += code[4] == 0x5d ? 5 : 4;
  // jmp, or call; pop %rbp; ret
  if (code[0] != 0xe9 && !(code[0] == 0xe8 && code[5] == 0x5d && code[6] == 0xc3)) return 0;
  int32_t distance;
  memcpy(&distance, code + 1, sizeof distance);
  return (uintptr_t)(code + 5) + (intptr_t)distance;
#elif defined(__aarch64__)
  const uint32_t *code = (const uint32_t *)address;
  // stp x29, x30, [sp, #-16]!; mov x29, sp; and perhaps ldp x29, x30, [sp], #16
  if (code[0] == 0xa9bf7bfd && code[1] == 0x910003fd) code += code[2] == 0xa8c17bfd ? 3 : 2;
  // b, or bl; ldp; ret
  if (code[0] >> 26 != 0x05 && !(code[0] >> 26 == 0x25 && code[1] == 0xa8c17bfd && code[2] == 0xd65f03c0)) return 0;
  return (uintptr_t)code + (intptr_t)((int32_t)(code[0] << 6) / 16);
#else
  return 0;
#endif
}

#ifdef __APPLE__
#include <mach-o/dyld.h>
#include <mach-o/loader.h>

static char *symbol_at(uintptr_t address) { return loader_symbol(address); }

static uint64_t mix_build(uint64_t hash, const struct mach_header_64 *header) {
  const struct load_command *command = (const void *)(header + 1);
  for (uint32_t i = 0; i < header->ncmds; i++, command = (const void *)((const char *)command + command->cmdsize)) {
    if (command->cmd == LC_UUID) return mix(hash, command, command->cmdsize);
  }
  return hash;
}

uint64_t tern_function_identity(uintptr_t address) {
  Dl_info info;
  uint64_t hash = dladdr((const void *)address, &info) ? mix_build(address - (uintptr_t)info.dli_fbase, info.dli_fbase) : 0;
  return mix_build(hash, (const void *)_dyld_get_image_header(0));
}

#else
#include <fcntl.h>
#include <link.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

typedef struct {
  uintptr_t address;
  struct dl_phdr_info program;
  // The program or the library that contains the address.
  struct dl_phdr_info owner;
} search;

static int find_owner(struct dl_phdr_info *object, size_t size, void *context) {
  search *found = context;
  if (!found->program.dlpi_phdr) found->program = *object;
  for (int i = 0; i < object->dlpi_phnum; i++) {
    const ElfW(Phdr) *segment = &object->dlpi_phdr[i];
    if (segment->p_type != PT_LOAD || found->address - object->dlpi_addr - segment->p_vaddr >= segment->p_memsz) continue;
    found->owner = *object;
    return 1;
  }
  return 0;
}

static int fits(size_t offset, size_t count, size_t size) { return offset <= size && count <= size - offset; }

// The only symbol at this address of the file. A linker that merges equal functions leaves several.
static const char *find_symbol(const char *file, size_t size, uintptr_t address, int *has_table) {
  const ElfW(Ehdr) *header = (const void *)file;
  if (size < sizeof *header || memcmp(file, ELFMAG, SELFMAG) != 0) return NULL;
  if (!fits(header->e_shoff, header->e_shnum * sizeof(ElfW(Shdr)), size)) return NULL;
  const ElfW(Shdr) *sections = (const void *)(file + header->e_shoff);
  const char *found = NULL;
  for (const ElfW(Shdr) *table = sections; table < sections + header->e_shnum; table++) {
    if (table->sh_type != SHT_SYMTAB || table->sh_link >= header->e_shnum) continue;
    *has_table = 1;
    const ElfW(Shdr) *names = &sections[table->sh_link];
    if (!fits(table->sh_offset, table->sh_size, size) || !fits(names->sh_offset, names->sh_size, size)) return NULL;
    const ElfW(Sym) *symbols = (const void *)(file + table->sh_offset);
    for (const ElfW(Sym) *symbol = symbols; symbol < symbols + table->sh_size / sizeof *symbol; symbol++) {
      int type = ELF64_ST_TYPE(symbol->st_info);
      if (symbol->st_value != address || (type != STT_FUNC && type != STT_OBJECT)) continue;
      if (found || symbol->st_name >= names->sh_size) return NULL;
      found = file + names->sh_offset + symbol->st_name;
      if (!memchr(found, 0, names->sh_size - symbol->st_name)) return NULL;
    }
  }
  return found;
}

static char *symbol_at(uintptr_t address) {
  search found = {.address = address};
  if (!dl_iterate_phdr(find_owner, &found)) return NULL;
  const char *path = found.owner.dlpi_phdr == found.program.dlpi_phdr ? "/proc/self/exe" : found.owner.dlpi_name;
  int descriptor = open(path, O_RDONLY | O_CLOEXEC);
  if (descriptor < 0) return loader_symbol(address);
  struct stat status;
  void *file = MAP_FAILED;
  if (fstat(descriptor, &status) == 0) file = mmap(NULL, status.st_size, PROT_READ, MAP_PRIVATE, descriptor, 0);
  close(descriptor);
  if (file == MAP_FAILED) return loader_symbol(address);
  int has_table = 0;
  char *text = demangled(find_symbol(file, status.st_size, address - found.owner.dlpi_addr, &has_table));
  munmap(file, status.st_size);
  return has_table ? text : loader_symbol(address);
}

// Adds the linker's build id, or the code itself if there is none.
static uint64_t mix_build(uint64_t hash, const struct dl_phdr_info *object) {
  const ElfW(Phdr) *end = object->dlpi_phdr + object->dlpi_phnum;
  const struct { uint32_t type; char owner[4]; } mark = {NT_GNU_BUILD_ID, "GNU"};
  for (const ElfW(Phdr) *segment = object->dlpi_phdr; segment < end; segment++) {
    const void *start = (const void *)(object->dlpi_addr + segment->p_vaddr);
    if (segment->p_type == PT_NOTE && memmem(start, segment->p_filesz, &mark, sizeof mark)) return mix(hash, start, segment->p_filesz);
  }
  for (const ElfW(Phdr) *segment = object->dlpi_phdr; segment < end; segment++) {
    if (segment->p_type != PT_LOAD || segment->p_flags != (PF_R | PF_X)) continue;
    hash = mix(hash, (const void *)(object->dlpi_addr + segment->p_vaddr), segment->p_filesz);
  }
  return hash;
}

uint64_t tern_function_identity(uintptr_t address) {
  search found = {.address = address};
  if (!dl_iterate_phdr(find_owner, &found)) return address;
  for (int hops = 0; hops < 4 && forwarded(address); hops++) address = forwarded(address);
  uint64_t hash = mix_build(address - found.owner.dlpi_addr, &found.owner);
  // The program passes the arguments of a library's function.
  return found.owner.dlpi_phdr == found.program.dlpi_phdr ? hash : mix_build(hash, &found.program);
}
#endif

size_t tern_symbol(uintptr_t address, bool is_function, void *name, size_t capacity) {
  char *text = symbol_at(address);
  // The id of a key path's getter may be a small number, which must not be read as code.
  Dl_info info;
  if (!text && is_function && dladdr((const void *)address, &info) && forwarded(address)) {
    text = symbol_at(forwarded(address));
  }
  if (!text) return 0;
  size_t count = strnlen(text, capacity);
  memcpy(name, text, count);
  free(text);
  return count;
}
