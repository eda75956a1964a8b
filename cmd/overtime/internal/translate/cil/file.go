package cil

import "debug/pe"

// The layout of the file; see ECMA-335, partition II, chapter 25. Addresses are relative to imageBase.
const (
	imageBase        = 0x10000000
	sectionAlignment = 0x2000
	fileAlignment    = 0x200

	textAddress   = sectionAlignment // begins with the import address table
	headerAddress = textAddress + 8
	bodiesAddress = headerAddress + 72
)

func directory(address, size int) pe.DataDirectory {
	return pe.DataDirectory{VirtualAddress: uint32(address), Size: uint32(size)}
}

// file returns the assembly as a PE file for any processor.
func (a *assembly) file() []byte {
	const ilOnly, highLow = 1, 3 << 12
	var content []byte
	place := func(values ...any) (address int) {
		address = bodiesAddress + len(content)
		content = pad(pack(content, values...), 8)
		return address
	}
	place(a.bodies)
	resources := directory(place(a.resources), len(a.resources))
	tables := a.metadata()
	metadata := directory(place(tables), len(tables))

	// The format asks for an entry point that jumps to the runtime of Windows.
	function, library := place("\x00\x00_CorDllMain\x00"), place("mscoree.dll\x00")
	imports := place(place(function, 0), 0, 0, library, textAddress, make([]byte, 20))
	operand := place("\x00\x00\xff\x25", imageBase+textAddress) + 4
	relocations := pack(nil, operand&^0xfff, 12, highLow|operand&0xfff)

	text := pad(pack(nil, function, 0,
		bodiesAddress-headerAddress, []uint16{2, 5}, metadata, ilOnly, 0, resources, make([]byte, 40),
		content), fileAlignment)
	relocationsAddress := roundUp(textAddress+len(text), sectionAlignment)
	headers := pack(nil, "MZ", make([]byte, 58), 128, make([]byte, 64), "PE\x00\x00",
		pe.FileHeader{
			Machine: pe.IMAGE_FILE_MACHINE_I386, NumberOfSections: 2, SizeOfOptionalHeader: 224,
			Characteristics: pe.IMAGE_FILE_DLL | pe.IMAGE_FILE_EXECUTABLE_IMAGE | pe.IMAGE_FILE_LARGE_ADDRESS_AWARE,
		},
		pe.OptionalHeader32{
			Magic: 0x10b, SizeOfCode: uint32(len(text)), SizeOfInitializedData: fileAlignment,
			AddressOfEntryPoint: uint32(operand - 2), BaseOfCode: textAddress, BaseOfData: uint32(relocationsAddress),
			ImageBase: imageBase, SectionAlignment: sectionAlignment, FileAlignment: fileAlignment,
			MajorOperatingSystemVersion: 4, MajorSubsystemVersion: 4, Subsystem: pe.IMAGE_SUBSYSTEM_WINDOWS_CUI,
			SizeOfImage: uint32(relocationsAddress + sectionAlignment), SizeOfHeaders: fileAlignment,
			DllCharacteristics: pe.IMAGE_DLLCHARACTERISTICS_DYNAMIC_BASE | pe.IMAGE_DLLCHARACTERISTICS_NX_COMPAT |
				pe.IMAGE_DLLCHARACTERISTICS_NO_SEH,
			SizeOfStackReserve: 1 << 20, SizeOfStackCommit: 4096, SizeOfHeapReserve: 1 << 20, SizeOfHeapCommit: 4096,
			NumberOfRvaAndSizes: 16, DataDirectory: [16]pe.DataDirectory{
				pe.IMAGE_DIRECTORY_ENTRY_IMPORT:         directory(imports, 40),
				pe.IMAGE_DIRECTORY_ENTRY_BASERELOC:      directory(relocationsAddress, len(relocations)),
				pe.IMAGE_DIRECTORY_ENTRY_IAT:            directory(textAddress, 8),
				pe.IMAGE_DIRECTORY_ENTRY_COM_DESCRIPTOR: directory(headerAddress, bodiesAddress-headerAddress),
			},
		},
		section(".text", textAddress, len(text), fileAlignment, pe.IMAGE_SCN_CNT_CODE|pe.IMAGE_SCN_MEM_EXECUTE),
		section(".reloc", relocationsAddress, len(relocations), fileAlignment+len(text),
			pe.IMAGE_SCN_CNT_INITIALIZED_DATA|pe.IMAGE_SCN_MEM_DISCARDABLE))
	return pad(pack(pad(headers, fileAlignment), text, relocations), fileAlignment)
}

func section(name string, address, size, offset int, flags uint32) pe.SectionHeader32 {
	h := pe.SectionHeader32{
		VirtualAddress: uint32(address), VirtualSize: uint32(size), Characteristics: flags | pe.IMAGE_SCN_MEM_READ,
		PointerToRawData: uint32(offset), SizeOfRawData: uint32(roundUp(size, fileAlignment)),
	}
	copy(h.Name[:], name)
	return h
}
