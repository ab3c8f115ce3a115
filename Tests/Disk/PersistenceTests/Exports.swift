// For the files of Drivers that are linked into this folder.
@_exported import TernSystem
