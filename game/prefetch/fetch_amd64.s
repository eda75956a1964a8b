//go:build gc && !purego

#include "textflag.h"

// func fetch(spans []span)
TEXT ·fetch(SB), NOSPLIT, $0-24
	MOVQ spans_base+0(FP), SI
	MOVQ spans_len+8(FP), DX

span:
	DECQ DX
	JLT  done
	MOVQ (SI), AX // an address within the first line
	ADDQ $8, SI
	MOVQ AX, CX
	ANDQ $63, CX  // further lines

line:
	PREFETCHT0 (AX)
	ADDQ       $64, AX
	DECQ       CX
	JGE        line
	JMP        span

done:
	RET
